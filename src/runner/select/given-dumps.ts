// `run backups/shop.dump`: generates a drill file for the dump in the reports directory.
import { mkdir, realpath } from 'node:fs/promises';
import { basename, dirname, resolve } from 'node:path';
import { OF_DAMAGED_DUMP, type StandaloneDatabase, STANDALONE } from '../../databases/all.ts';
import { kindOfImage } from '../../databases/recognise.ts';
import type { DrillFile } from '../../drill/file-name.ts';
import { findItem, storesOf } from '../../pipeline/locate/find-stored.ts';
import { identifyDump, nameOfDump, showsNoDatabase } from '../../pipeline/locate/identify-dump.ts';
import { isNamedAsDump } from '../../pipeline/locate/search/stored-dumps.ts';
import { DUMP_DRILLS } from '../../records/nights/overview/retention.ts';
import { requireKey } from '../../sources/archives/decrypt.ts';
import { asPattern } from '../../sources/find.ts';
import type { StoreSource } from '../../sources/kinds.ts';
import { DrillError, reworded, usage } from '../../support/errors.ts';
import { withoutEncryption } from '../../support/file-extensions.ts';
import { sha256 } from '../../support/sha256.ts';
import { writeAtomically } from '../../support/write-file.ts';
import { yamlLine } from '../../support/yaml.ts';

export interface DumpOptions {
  /** The directory of all runs. */
  readonly reports: string;
  /** Default: the one that the dump needs. */
  readonly image?: string | undefined;
  /** File with the key or the passphrase of an encrypted dump. */
  readonly key?: string | undefined;
  readonly passphraseFile?: string | undefined;
}

export interface GivenDump extends DrillFile {
  /** The arguments of `run` that drill it again. */
  readonly words: readonly string[];
}

/**
 * @param taken the names of the project's drills, which a dump must not share a history with
 * @throws DrillError `usage` for a file that is not a dump
 */
export async function writeDumpDrills(
  paths: readonly string[],
  taken: readonly string[],
  options: DumpOptions,
): Promise<GivenDump[]> {
  const { reports, image, key, passphraseFile } = options;
  const dumps: GivenDump[] = [];
  for (const path of new Set(paths)) {
    const real = await realpath(path);
    const from = {
      directory: dirname(real),
      ...(key !== undefined && { key: resolve(key) }),
      ...(passphraseFile !== undefined && { 'passphrase-file': resolve(passphraseFile) }),
    };
    const pattern = asPattern(`/${basename(real)}`);
    const { alone } = await findDatabase(from, pattern, options).catch((error: unknown) => {
      throw error instanceof DrillError
        ? reworded(
            error,
            error.message.replace(`/${basename(real)}`, () => path),
          )
        : error;
    });
    const entry = { ...alone.entry(pattern), ...(image !== undefined && { image }) };
    const name = nameOfDump(path, [...taken, ...dumps.map((one) => one.name)]);
    const unused = { '/*': 'not on the command line' };
    // Without a tag, no rule in evidence.yml expects it again.
    const fields = [{ from }, { restore: { db: entry } }, { unused }, { tags: [] }];
    const text = fields.map((one) => `${yamlLine(one)}\n`).join('');
    // The path has a hash of the text, because the drill's process reads the file again, and a parallel run
    // may use the same name.
    const file = resolve(reports, DUMP_DRILLS, sha256(text).slice(0, 12), `${name}.drill.yml`);
    await mkdir(dirname(file), { recursive: true });
    await writeAtomically(file, text);
    const flags = Object.entries({ '--image': image, '--key': key, '--passphrase-file': passphraseFile });
    dumps.push({
      name,
      file,
      words: [path, ...flags.flatMap(([flag, value]) => (value ? [flag, value] : []))],
    });
  }
  return dumps;
}

async function findDatabase(
  from: StoreSource,
  pattern: string,
  { image, key, passphraseFile }: DumpOptions,
): Promise<StandaloneDatabase> {
  const options = { base: process.cwd(), open: storesOf(process.cwd()), rpo: undefined };
  const find = (path: string) => findItem(from, path, options);
  try {
    const item = await find(pattern);
    if ((key ?? passphraseFile) === undefined) await requireKey(item).catch(askForKey);
    const dump = await identifyDump(item, find);
    const database = dump.database ?? STANDALONE.find(({ kind }) => image && kind === kindOfImage(image));
    if (database) return database;
    throw showsNoDatabase(dump);
  } catch (error) {
    if (!(error instanceof DrillError) || error.blame !== 'finding') throw error;
    const isOtherFile =
      ['unknown-dump', 'dump-is-message'].includes(error.code) && !isNamedAsDump(withoutEncryption(pattern));
    if (isOtherFile)
      throw usage(
        error.code === 'unknown-dump' ? error.message : `${pattern} is a short text, not a dump`,
        'Pass a dump of Postgres, MariaDB, MySQL, SQLite, Valkey, Redis or MongoDB, or the name of a drill.',
      );
    return OF_DAMAGED_DUMP;
  }
}

/** Asks for the key only after a failure, because GPG may find it in the user's keyring. */
function askForKey(error: unknown): never {
  throw error instanceof DrillError
    ? usage(error.message, 'Pass the private key with --key, or the passphrase with --passphrase-file.')
    : error;
}
