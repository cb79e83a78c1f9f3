// Where Portainer, Dockge, Dokploy and Dockhand keep a project and its variables. Everything else about a project is told from its files.
import { posix } from 'node:path';

/** Portainer's data directory has the compose files of its templates beside those of its stacks. */
export const whyNoProject = (pattern: string): string | undefined =>
  /\/custom_templates\/\d+\//.test(pattern) ? 'a template of Portainer' : undefined;

/** Returns the env files that a platform passes to Docker, the weakest first. They need not exist. @param directory of the compose file */
export function envFilesOfPlatform(directory: string, has: (path: string) => boolean): string[] {
  // For a stack from git, Portainer writes it at the top of the clone.
  const [top = directory] = /^.*\/compose\/\d+(?:\/v\d+)?(?=\/|$)/.exec(directory) ?? [];
  const ofPortainer = [directory, top].map((one) => posix.join(one, 'stack.env')).find(has);
  if (ofPortainer !== undefined) return [ofPortainer];
  const ofDockge = posix.join(directory, '../global.env');
  return has(ofDockge) ? [ofDockge, posix.join(directory, '.env')].filter(has) : [];
}

/** Returns the project's directory on its machine if the backup has it elsewhere. @param name of the project */
export function folderOfPlatform(pattern: string, name: string): string | undefined {
  const [, inDokploy] = /^\/filesystem(\/compose\/[^/]+\/code(?:\/.*)?)$/.exec(posix.dirname(pattern)) ?? [];
  if (inDokploy !== undefined) return `/etc/dokploy${inDokploy}`;
  // Dockhand puts it into a directory of its own.
  return /\/__\w+__\//.test(pattern) ? `/opt/stacks/${name}` : undefined;
}

/** Platforms call the directory of each project alike, or give it a number. */
export const saysNothing = (directory: string): boolean =>
  /^(?:\d*|v\d+|code|compose|volumes|data|__\w+__|.*\*.*)$/.test(directory);
