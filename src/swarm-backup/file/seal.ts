// Encrypts and decrypts a swarm file as a stream, with age (https://age-encryption.org/v1): for recipients or with a passphrase.
// `age -d` decrypts it as well.
import type { Identity, Stanza } from 'age-encryption';
import { Readable } from 'node:stream';
import { isInstalled, pluginOf, pluginRecipient } from './plugin-recipient.ts';
import { type DrillError, finding, reasonOf, usage } from '../../support/errors.ts';
import { loadAge } from '../../support/libraries.cjs';

/** What a file is encrypted with. */
export type SealingKey =
  | { readonly recipients: readonly string[] }
  | {
      readonly passphrase: string;
      /** What one guess of the passphrase costs: the binary logarithm of scrypt's N. Default 18, as in age; at least 16. */
      readonly workFactor?: number;
    };
/** What decrypts one. */
export type OpeningKey =
  { readonly identities: readonly (string | Identity)[] } | { readonly passphrase: string };

type Bytes = globalThis.ReadableStream<Uint8Array>;
const web = (stream: Readable): Bytes => Readable.toWeb(stream);
const node = (stream: Bytes): Readable => Readable.fromWeb(stream);

const DEFAULT_WORK_FACTOR = 18;
/** 64 MiB of memory for one guess; less is too little for a file that an attacker may have. */
const LEAST_WORK_FACTOR = 16;

/** @returns the encrypted stream, and a key that this process can read it back with @throws DrillError of usage when the work factor is too small */
export async function sealStream(plain: Readable, lock: SealingKey) {
  const encrypter = new (loadAge().Encrypter)();
  let key: OpeningKey;
  if ('passphrase' in lock) {
    const { passphrase, workFactor = DEFAULT_WORK_FACTOR } = lock;
    if (!(workFactor >= LEAST_WORK_FACTOR))
      throw usage(
        `\`workFactor\` of the passphrase must be at least ${LEAST_WORK_FACTOR}, got ${workFactor}`,
        `Omit \`workFactor\` to use the default, ${DEFAULT_WORK_FACTOR}.`,
      );
    encrypter.setPassphrase(passphrase);
    encrypter.setScryptWorkFactor(workFactor);
    key = { passphrase };
  } else {
    for (const recipient of lock.recipients) {
      const plugin = pluginOf(recipient);
      encrypter.addRecipient(plugin === undefined ? recipient : pluginRecipient(recipient, plugin));
    }
    // A recipient that adds nothing to the file and remembers the file's own key.
    let fileKey: Uint8Array | null = null;
    encrypter.addRecipient({
      wrapFileKey(bytes) {
        fileKey = bytes.slice();
        return [];
      },
    });
    key = { identities: [{ unwrapFileKey: () => fileKey }] };
  }
  return { sealed: node(await encrypter.encrypt(web(plain))), key };
}

export const FETCH_AGAIN = 'Fetch the file again from your backup storage, or use an older backup.';

/** Decrypts a stream. A flipped bit or a missing end is an error of the stream. @throws DrillError `wrong-key`, `not-a-swarm-file`, `file-damaged` */
export async function openSealed(sealed: Readable, key: OpeningKey, name: string): Promise<Readable> {
  const decrypter = new (loadAge().Decrypter)();
  const stanzaTypes = new Set<string>();
  decrypter.addIdentity({
    unwrapFileKey(stanzas: Stanza[]) {
      for (const { args } of stanzas) stanzaTypes.add(args[0] ?? '');
      return null;
    },
  });
  if ('passphrase' in key) decrypter.addPassphrase(key.passphrase);
  else for (const identity of key.identities) decrypter.addIdentity(identity);
  try {
    return node(await decrypter.decrypt(web(sealed)));
  } catch (cause) {
    sealed.destroy();
    throw refusal(reasonOf(cause), name, 'passphrase' in key, stanzaTypes);
  }
}

function refusal(reason: string, name: string, byPassphrase: boolean, stanzaTypes: Set<string>): DrillError {
  if (reason.startsWith('invalid version'))
    return finding(`${name} is not a binary age file: ${reason}`, {
      code: 'not-a-swarm-file',
      hint: 'Pass the file exactly as `swarm-drill swarm backup` wrote it. Do not decrypt it or convert it to text (`age --armor`).',
    });
  if (!reason.startsWith('no identity matched'))
    return finding(`${name} is damaged or truncated: ${reason}`, { code: 'file-damaged', hint: FETCH_AGAIN });
  const needsPassphrase = stanzaTypes.has('scrypt');
  return finding(
    needsPassphrase === byPassphrase
      ? `the ${byPassphrase ? 'passphrase' : 'identity'} does not decrypt ${name}`
      : `${name} is encrypted ${needsPassphrase ? 'with a passphrase' : 'for recipients (public keys)'}, but ${byPassphrase ? 'a passphrase' : 'an identity (a private key)'} was given`,
    {
      code: 'wrong-key',
      hint: needsPassphrase
        ? 'Use --passphrase-file to pass the passphrase that the file was encrypted with.'
        : `Use --identity-file${byPassphrase ? ' instead of --passphrase-file' : ''}. The identity is a file with a private key, which has to match a public key that the backup was encrypted for.`,
    },
  );
}

/**
 * @param options.isTyped whether it was on the command line, and not in a file
 * @throws DrillError of usage, without the text itself: it may be a secret given by mistake
 */
export function checkRecipient(word: string, where: string, { isTyped = false } = {}): void {
  if (/^AGE-SECRET-KEY-/i.test(word))
    throw usage(
      `${where}: expected a public key (age1…), got a private key`,
      isTyped
        ? 'Create a new key with `age-keygen -o new-key.txt`, and pass the public key that `age-keygen -y new-key.txt` prints. Stop using the private key that you typed: it may now be in your shell history or in logs.'
        : 'Write the public key to a file with `age-keygen -y <private key file> > recipient.txt`, and pass that file instead.',
    );
  const plugin = pluginOf(word);
  if (plugin !== undefined) {
    if (isInstalled(plugin)) return;
    throw usage(
      `${where}: ${word} needs the program ${plugin}, which is not on this machine`,
      `Install ${plugin}, or use a public key that age-keygen created.`,
    );
  }
  try {
    new (loadAge().Encrypter)().addRecipient(word);
  } catch {
    throw usage(
      `${where}: expected an age recipient (age1…), got ${word.length} characters in another format`,
      'SSH keys are not supported. Create a key pair with age-keygen.',
    );
  }
}

/** @throws DrillError of usage, without the text itself */
export async function checkIdentity(word: string, where: string): Promise<void> {
  try {
    await loadAge().identityToRecipient(word);
  } catch {
    throw usage(
      `${where}: expected an age identity (AGE-SECRET-KEY-1…), got ${/^AGE-PLUGIN-/i.test(word) ? 'a plugin identity (AGE-PLUGIN-…)' : `${word.length} characters in another format`}`,
      /^AGE-PLUGIN-/i.test(word)
        ? 'swarm-drill cannot use plugin identities, such as hardware keys, because they may ask for a PIN. Decrypt the backup yourself with `age --decrypt`, encrypt the result for a key from age-keygen, and restore that file.'
        : 'Pass an identity file as age-keygen writes it. If the identity file is encrypted, decrypt it first.',
    );
  }
}
