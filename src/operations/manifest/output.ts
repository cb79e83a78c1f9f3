// Where the manifest goes: a private file that is replaced atomically, or a stream.
import { createWriteStream } from 'node:fs';
import { readdir, rm, stat } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { Writable } from 'node:stream';
import { isNamedAsManifest } from '../../sources/manifest-name.ts';
import { ownerIsGone, ownerOfTag, tagOf } from '../../support/owner.ts';
import { isDevice, replaceAtomically } from '../../support/write-file.ts';
import type { Header } from '../../pipeline/verify/production/manifest/format.ts';
import { writeManifest } from '../../pipeline/verify/production/manifest/write.ts';

export const STANDARD_OUTPUT = '-';

export async function writeOutput(output: string, write: (stream: Writable) => Promise<void>): Promise<void> {
  if (output === STANDARD_OUTPUT)
    return write(new Writable({ write: (chunk: Buffer, _, done) => void process.stdout.write(chunk, done) }));
  if (await isDevice(output)) return write(createWriteStream(output));
  await replaceAtomically(output, (path) => write(createWriteStream(path, { flags: 'wx', mode: 0o600 })));
}

/** Replaces the previous manifest with an incomplete one. If this run fails or is killed, no drill takes the old one for current. */
export async function invalidateOutput(output: string, header: Header): Promise<void> {
  if (output === STANDARD_OUTPUT || (await isDevice(output))) return;
  try {
    await removeTemporaryFiles(output);
    await writeOutput(output, (stream) => writeManifest(stream, header, []));
  } catch (error) {
    // This still works on a full disk.
    await rm(output, { force: true }).catch(() => undefined);
    throw error;
  }
}

/** The suffix that `replaceAtomically` uses, with the tag of a process. */
const TEMPORARY = String.raw`\.([\da-f-]+)\.tmp`;

/** Spares the file of another run that is still active. */
export async function removeTemporaryFiles(output: string): Promise<void> {
  const pattern = new RegExp(`^${RegExp.escape(basename(output))}${TEMPORARY}$`);
  for (const name of await readdir(dirname(output))) {
    const [, tag] = pattern.exec(name) ?? [];
    if (tag === undefined) continue;
    const path = join(dirname(output), name);
    const since = (await stat(path).catch(() => undefined))?.mtimeMs ?? NaN;
    if (tag === tagOf(process.pid) || ownerIsGone(ownerOfTag(tag), since)) await rm(path, { force: true });
  }
}

/** Recognises manifests by name, because the output may reach a mount through a pipe, and other nodes may write to the same directory. */
export function outputMatcher(output: string): (path: string) => boolean {
  const own = output === STANDARD_OUTPUT ? undefined : basename(output);
  const suffix = new RegExp(`${TEMPORARY}$`);
  return (listed) => {
    const path = listed.endsWith('.tmp') ? listed.replace(suffix, '') : listed;
    return isNamedAsManifest(path) || (own !== undefined && path.endsWith(own) && basename(path) === own);
  };
}
