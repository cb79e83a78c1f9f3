// What can be wrong with a backup of DokuWiki alone.
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import type { Damage } from '../support/damages.ts';

/** PHP 7 took it. Since PHP 8, a method has to have the parameters of the one that it replaces. */
const OLD_PLUGIN = `<?php
class action_plugin_banner extends DokuWiki_Action_Plugin {
    public function register(Doku_Event_Handler $controller) {}
    public function getConf($setting) { return ''; }
}
`;

/** Production runs an older PHP than the image has, and a plugin that needs it. */
export const oldPlugin: Damage = async ({ files, time }) => {
  const plugin = join(files, 'lib/plugins/banner');
  await mkdir(plugin);
  await writeFile(join(plugin, 'action.php'), OLD_PLUGIN);
  await execa('chown', ['--recursive', `--reference=${files}`, plugin]);
  await execa('find', [plugin, '-exec', 'touch', `--date=${time.toISOString()}`, '{}', '+']);
};
