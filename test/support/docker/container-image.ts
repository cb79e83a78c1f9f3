// Builds the container image on a `DockerHost`, and reads the commands of its page in the manual.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { getCACertificates } from 'node:tls';
import { execa } from 'execa';
import type { ImageRecipe } from '../../../src/lab/lab.ts';
import { install } from '../../stores/support/servers.ts';
import { ROOT } from '../program.ts';
import { type DockerHost, USER } from './docker-host.ts';

const PAGE = readFileSync(join(ROOT, 'docs/reference/container-image.md'), 'utf8');

/** Returns the shell block of the page that contains these words. */
export function commandOfPage(words: string): string {
  const blocks = [...PAGE.matchAll(/^```sh\n(.*?)\n```$/gms)].map(([, block = '']) => block);
  const found = blocks.find((block) => block.includes(words));
  if (found === undefined) throw new Error(`the page of the container image has no command with "${words}"`);
  return found;
}

/** Returns the option that the page's table gives for this purpose. */
export function optionOfPage(purpose: string): string {
  const row = PAGE.split('\n').find((line) => line.startsWith(`| ${purpose} |`));
  const [, option] = /`(--.*?)`/.exec(row ?? '') ?? [];
  if (option === undefined) throw new Error(`the page of the container image has no option for "${purpose}"`);
  return option;
}

/** Returns the page's line for a drill, with other arguments of swarm-drill. @param options more options of `docker run` */
export const inContainer = (args: string, options = ''): string =>
  commandOfPage('swarm-drill run').replace(/swarm-drill run .*$/, () => `${options} swarm-drill ${args}`);

/** Debian with Node.js and npm. Its npm trusts the same authorities as this process, which a mirror of the registry may need. */
function baseRecipe(): ImageRecipe {
  const files = {
    'opt/node/etc/authorities.pem': getCACertificates().join('\n'),
    'opt/node/etc/npmrc': 'cafile=/opt/node/etc/authorities.pem\n',
  };
  const after = [
    install(['node', 'nodejs=26.10']),
    'for name in node npm npx; do ln -s /opt/node/bin/$name "$1/usr/local/bin"; done',
  ];
  return {
    role: 'nodejs',
    registry: 'node:26-trixie-slim',
    debian: { packages: ['ca-certificates'], files, after },
  };
}

/** Copies the work tree to the engine's machine, and builds the image there. Also creates the directories that the page names. */
export async function buildImage(host: DockerHost): Promise<void> {
  await host.registry.add('shop/base:13', baseRecipe());
  const prepare = `install -d -o ${USER} -g ${USER} /home/${USER} /srv/backups /srv/dumps
    touch /run/docker.sock && mount --bind /run/lab/docker.sock /run/docker.sock`;
  await host.succeed(prepare, { user: 0 });
  const list = ['ls-files', '-z', '--cached', '--others', '--exclude-standard'];
  const { stdout: files } = await execa('git', list, { cwd: ROOT });
  const tar = execa('tar', ['--create', '--null', '--ignore-failed-read', '--files-from=-'], {
    cwd: ROOT,
    input: files,
    buffer: false,
  });
  const build = `${commandOfPage('docker build')} --build-arg BASE=registry.example/shop/base:13`;
  await Promise.all([
    tar,
    host.succeed(`mkdir ~/clone; cd ~/clone; tar -x; ${build}`, { input: tar.stdout }),
  ]);
}
