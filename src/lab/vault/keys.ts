// The keys of a vault: made for one drill, and kept in this process only, as in a safe outside of vault and swarm.
import { randomBytes } from 'node:crypto';
import { finding } from '../../support/errors.ts';
import { loadAge } from '../../support/libraries.cjs';

export type KeyRing = Awaited<ReturnType<typeof makeKeys>>;

export async function makeKeys() {
  let own: string | undefined = await loadAge().generateIdentity();
  const secrets = new Map<string, string>();
  return {
    /** An age recipient: it encrypts, and decrypts nothing. */
    recipient: await loadAge().identityToRecipient(own),

    /** Returns the age identity that decrypts what was encrypted for `recipient`. @throws DrillError `key-lost` */
    get identity(): string {
      if (own === undefined) throw keyLost('the private key of the vault');
      return own;
    },

    /** Returns the random password of that name, the same one every time. @throws DrillError `key-lost` */
    secret(name: string): string {
      if (own === undefined) throw keyLost(`the password named "${name}"`);
      const known = secrets.get(name) ?? randomBytes(24).toString('base64url');
      secrets.set(name, known);
      return known;
    },

    /** Returns every secret, for tests that look for them where none may be. */
    get all(): readonly string[] {
      return [...(own === undefined ? [] : [own]), ...secrets.values()];
    },

    /** Replaces the identity, as if that of another vault had been taken from the safe. */
    async replaceIdentity(): Promise<void> {
      own = await loadAge().generateIdentity();
    },

    /** Forgets every key, as if the safe were lost, too. */
    lose(): void {
      own = undefined;
      secrets.clear();
    },
  };
}

const keyLost = (what: string) =>
  finding(`${what} is lost, and the backup can't be decrypted without it`, {
    code: 'key-lost',
    hint: "The drill's code simulated this loss with `vault.keys.lose()`. In production, keep a copy of the backup keys and passwords outside both the swarm and the backup server.",
  });
