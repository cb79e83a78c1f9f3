// Values of secrets in an age-encrypted file that is kept apart from the swarm: no API of a swarm returns them.
import type { Decrypter } from 'age-encryption';
import { z } from 'zod';
import { finding } from '../../../../support/errors.ts';
import { parseLoosely } from '../../../../support/parse-loosely.ts';
import { loadAge } from '../../../../support/libraries.cjs';

/** The bytes of each secret by its full name. */
export type SecretValues = ReadonlyMap<string, Uint8Array>;

/** Where a restore reads the values of secrets. Both are called only when needed. */
export interface SealedSecrets {
  /** The sealed file, binary or armored. */
  readonly sealed: () => Promise<Uint8Array>;
  /** An identity file of age-keygen; lines that start with `#` are comments. */
  readonly identity: () => Promise<string>;
}

/** Creates a key pair: the recipient encrypts, the identity decrypts. */
export async function createAgeIdentity(): Promise<{
  readonly identity: string;
  readonly recipient: string;
}> {
  const identity = await loadAge().generateIdentity();
  return { identity, recipient: await loadAge().identityToRecipient(identity) };
}

const Contents = z.record(z.string(), z.base64());

/** Encrypts the values for one recipient (`age1…`), as a JSON object with a base64 value for each name. */
export async function sealSecrets(values: SecretValues, recipient: string): Promise<Uint8Array> {
  const encrypter = new (loadAge().Encrypter)();
  encrypter.addRecipient(recipient);
  const contents = [...values].map(([name, value]) => [name, Buffer.from(value).toString('base64')]);
  return encrypter.encrypt(JSON.stringify(Object.fromEntries(contents), null, 2));
}

/**
 * What `seal` encrypted, or a person with `age --encrypt`.
 * @throws DrillError with blame `finding`: `no-identity`, `wrong-identity`, `sealed-damaged`. None has a cause: the words of a
 * parser that trips over a key or a value would hold a piece of it.
 */
export async function unsealSecrets({ sealed, identity }: SealedSecrets): Promise<SecretValues> {
  const decrypter = createDecrypter(await identity());
  const text = await decrypt(decrypter, await sealed());
  const contents = Contents.safeParse(parseLoosely(text));
  if (!contents.success)
    throw damaged('must contain a JSON object with every value in base64', [
      ...new Set(contents.error.issues.map(({ path }) => String(path[0] ?? 'the whole file'))),
    ]);
  return new Map(Object.entries(contents.data).map(([name, value]) => [name, Buffer.from(value, 'base64')]));
}

function createDecrypter(identity: string): Decrypter {
  const decrypter = new (loadAge().Decrypter)();
  try {
    const keys = identity.split('\n').filter((line) => line.trim() && !line.startsWith('#'));
    if (keys.length === 0) throw new Error();
    for (const key of keys) decrypter.addIdentity(key.trim());
  } catch {
    throw finding('the private key for the encrypted secrets file is invalid', {
      code: 'no-identity',
      hint: "In the drill's code, `restoreInto` gets this key from the function `secrets.identity`. Make that function return the whole text of the key file that `age-keygen` wrote, including the line that starts with AGE-SECRET-KEY-.",
    });
  }
  return decrypter;
}

async function decrypt(decrypter: Decrypter, sealed: Uint8Array): Promise<string> {
  try {
    const text = Buffer.from(sealed).toString('latin1');
    return await decrypter.decrypt(
      text.trimStart().startsWith('-----BEGIN AGE') ? loadAge().armor.decode(text) : sealed,
      'text',
    );
  } catch (error) {
    if (/no identity matched/.test(String(error)))
      throw finding('the secrets file was encrypted for another key', {
        code: 'wrong-identity',
        hint: "In the drill's code, `restoreInto` gets the file from the function `secrets.sealed`, and the private key from the function `secrets.identity`. Make the two functions return a file and a key that belong together. An old backup may need an old key.",
      });
    throw damaged('is truncated, damaged or not encrypted with the `age` tool');
  }
}

const damaged = (reason: string, where: readonly string[] = []) =>
  finding(`the secrets file ${reason}${where.length > 0 ? ` (invalid: ${where.join(', ')})` : ''}`, {
    code: 'sealed-damaged',
    hint: "The drill's code supplies this file through the restore option `secrets.sealed`. Supply an intact, encrypted copy there. No Docker secret was created from the invalid file.",
  });
