// Unpacks a package of Debian without installing it: it may start a service, or conflict with another one.
import { mkdtemp } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';

/** @returns the root directory of its files, below `parent` */
export async function unpackPackage(name: string, parent: string): Promise<string> {
  const cwd = await mkdtemp(join(parent, `${name}-`));
  await execa(
    'sh',
    ['-ec', 'apt-get download "$0"; dpkg-deb --extract *.deb .; rm *.deb; chmod 755 .', name],
    { cwd },
  );
  return cwd;
}
