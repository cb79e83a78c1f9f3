// Decrypts and decompresses an archive as a stream; its first bytes show how.
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { DrillError, finding, usage } from '../../support/errors.ts';
import { createPrivateFolder } from '../../support/private-folder.ts';
import { filter, runProgram, streamProgram } from '../../support/program/command.ts';
import { decompressorFor, readStart } from '../../support/program/decompress.ts';
import { decodeText } from '../../support/decode-text.ts';
import { isZip, tarOfZip } from './zip.ts';
import type { Keys } from '../store.ts';
import { loadAge } from '../../support/libraries.cjs';

const AGE = /^age-encryption\.org/;
const FOR_SSH = /^(?:[ -~]+\n)*-> ssh-/;
const GPG = /^(?:-----BEGIN PGP|[\x84\x85\x8c\xc1\xc3]..?[\x03-\x06])/s;

/** @param start the first bytes, one character each */
export const isEncrypted = (start: string): boolean =>
  AGE.test(start) || start.startsWith('-----BEGIN AGE') || GPG.test(start);

/**
 * Returns the tar inside; tar itself says what is wrong with it.
 * @param stored the stream of the store, if another one has read the start of it
 * @throws DrillError `usage` if a key or a program is missing
 */
export async function unseal(bytes: Readable, keys: Keys, stored = bytes): Promise<Readable> {
  const { head, from } = await readStart(bytes);
  const start = head.toString('latin1');
  const all = from(0);
  if (start === '') throw finding('is empty', { code: 'archive-empty' });
  if (/^[^]{257}ustar/.test(start)) return all;
  if (isZip(start)) return tarOfZip(all, stored, { start, password: keys.passphrase });
  const decompress = decompressorFor(start);
  if (decompress) return unseal(decompress(all), keys);
  if (start.startsWith('-----BEGIN AGE'))
    return unseal(Readable.from(withoutArmor(all), { objectMode: false }), keys);
  if (AGE.test(start)) return unseal(await decryptAge(all, keys, FOR_SSH.test(start)), keys);
  return GPG.test(start) ? unseal(await decryptGpg(all, keys), keys) : all;
}

const adviseOnKey = (passphraseVariable: string): string =>
  `Set \`key\` under \`from\` in the drill file to the path of the private key file. If the backup was encrypted with a passphrase instead, set ${passphraseVariable} in the env file that \`from.env\` names.`;

/** By itself: the options of `base64` differ between machines. Each line but the last has whole groups of four characters. */
async function* withoutArmor(input: Readable): AsyncGenerator<Buffer> {
  let rest = '';
  for await (const chunk of input as AsyncIterable<Buffer>) {
    const lines = (rest + chunk.toString('latin1')).split('\n');
    rest = lines.pop() ?? '';
    yield Buffer.from(lines.filter((line) => !line.startsWith('-----')).join(''), 'base64');
  }
}

async function decryptAge(
  input: Readable,
  { keyFile, key, passphrase }: Keys,
  isForSsh: boolean,
): Promise<Readable> {
  const identities = key === undefined ? [] : (decodeText(key, 'key').match(/AGE-SECRET-KEY-\S+/g) ?? []);
  if (identities.length === 0 && (passphrase === undefined || isForSsh)) {
    if (keyFile !== undefined) return decryptByProgram(input, keyFile);
    throw isForSsh
      ? usage(
          'is encrypted with age for an SSH key, but the drill file does not name the private key',
          'In the drill file, add `key: <path of the private SSH key>` under `from`.',
        )
      : usage(
          'is encrypted with age, but the drill file names no key to decrypt it',
          adviseOnKey('AGE_PASSPHRASE'),
        );
  }
  const decrypter = new (loadAge().Decrypter)();
  if (passphrase !== undefined) decrypter.addPassphrase(passphrase);
  for (const identity of identities) decrypter.addIdentity(identity);
  const decrypted = await decrypter
    .decrypt(Readable.toWeb(input) as ReadableStream<Uint8Array>)
    .catch((error: unknown) => {
      throw explainAge(error);
    });
  return Readable.from(withReasons(decrypted), { objectMode: false });
}

async function* withReasons(decrypted: ReadableStream<Uint8Array>): AsyncGenerator<Uint8Array> {
  try {
    yield* decrypted as unknown as AsyncIterable<Uint8Array>;
  } catch (error) {
    throw explainAge(error);
  }
}

/** What the library says of an archive has no code. An error of the disk or the network has one. */
const explainAge = (error: unknown): unknown =>
  error instanceof Error && !('code' in error)
    ? new DrillError(`age: ${error.message}`, { code: 'filter-failed', cause: error })
    : error;

/** Only the program knows SSH keys. */
async function decryptByProgram(input: Readable, keyFile: string): Promise<Readable> {
  await runProgram('age', ['--version']);
  return filter('age', ['--decrypt', '--identity', keyFile], input);
}

/**
 * The passphrase is in no file and no argument: it is the first line of the input. A key is used in a folder of its own, since this account's keys
 * stay as they are.
 */
async function decryptGpg(input: Readable, { key, passphrase }: Keys): Promise<Readable> {
  await runProgram('gpg', ['--version']);
  if (key === undefined && passphrase === undefined)
    return streamProgram('gpg', ['--batch', '--quiet', '--no-tty', '--decrypt'], {
      input,
      hint: adviseOnKey('GPG_PASSPHRASE'),
    });
  await using unused = new AsyncDisposableStack();
  const home = unused.use(await createPrivateFolder());
  const gpg = (task: string, data: Iterable<Buffer> | AsyncIterable<Buffer>): Readable => {
    const withPassphrase = async function* () {
      yield Buffer.from(`${passphrase ?? ''}\n`);
      yield* data;
    };
    const options = ['--batch', '--quiet', '--no-tty', '--pinentry-mode', 'loopback', '--passphrase-fd', '0'];
    const all = Readable.from(withPassphrase(), { objectMode: false });
    return filter('gpg', ['--homedir', home.path, ...options, task], all);
  };
  if (key !== undefined) await buffer(gpg('--import', [key]));
  const held = unused.move();
  return gpg('--decrypt', input as AsyncIterable<Buffer>).once('close', () => void held.disposeAsync());
}
