// Where this program keeps what belongs to the user rather than to a project.
import { homedir } from 'node:os';
import { join } from 'node:path';

/** `swarm-drill` in the user's configuration directory. */
export const settingsDirectory = (): string =>
  join(process.env['XDG_CONFIG_HOME'] || join(homedir(), '.config'), 'swarm-drill');
