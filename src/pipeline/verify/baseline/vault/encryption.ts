// Whether the vault's disk can be read without the keys. Both halves are tried, not asserted: seeded text is searched for, and a wrong key is used.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { outputOf } from '../../../../lab/engine/process.ts';
import { NAMED_RULES } from '../../../../model/check-kinds.ts';
import type { Check, Observation } from '../../../../model/check.ts';
import { notChecked, observed } from '../../../../model/observation.ts';
import { DrillError } from '../../../../support/errors.ts';
import type { Vault } from '../../../../lab/vault/vault.ts';
import { DECLARED_UNENCRYPTED, describeSearch, DOES_NOT_PROVE, found } from './wording.ts';
import { loadAge } from '../../../../support/libraries.cjs';

const SEARCH = readFileSync(join(import.meta.dirname, 'search.sh'), 'utf8');

/**
 * Compares every file of the vault with text that was seeded in plain. Accounts of methods that declare `encrypted in the vault` as
 * lost are searched too, and count in the aspect only.
 * @param canaries random strings that were written into the swarm before the backup
 */
export const vaultContentsEncrypted = (vault: Vault, canaries: readonly string[]): Check => ({
  name: 'vault contents encrypted at rest',
  ruleFiles: NAMED_RULES.vaultEncryption,
  required: true,
  covers: [],
  doesNotProve: DOES_NOT_PROVE.encryption,
  observe: () => isEncryptedAtRest(vault, canaries),
});

async function isEncryptedAtRest(vault: Vault, canaries: readonly string[]): Promise<Observation> {
  if (!vault.hasArtifacts) return notChecked(found('vault-encryption-not-declared'));
  const listed = await vault.host.exec(['find', '/vault', '-type', 'f', '-printf', '%s %P\\0']);
  const files = [...listed.matchAll(/(\d+) ([^\0]+)\0/g)].map(([, size, file = '']) => ({
    size: Number(size),
    file,
  }));
  const bytes = files.reduce((sum, { size }) => sum + size, 0);
  const hits = await findInVault(vault, canaries);
  const declared = new Set<string>(vault.unencryptedAccounts);
  const mustBeEncrypted = ({ file }: { readonly file: string }): boolean =>
    !declared.has(file.split('/')[0] ?? '');
  const compared = files.filter(mustBeEncrypted).length;
  const differences = hits
    .filter(mustBeEncrypted)
    .map(({ file, text }) => found('vault-file-not-encrypted', { path: file, canary: text }));
  if (!(await isWrongKeyRefused(vault))) differences.push(found('vault-accepts-wrong-key'));
  const declaredPlain = differences.length === 0 ? hits.length : 0;
  return observed({
    compared,
    differences,
    excluded: [{ what: DECLARED_UNENCRYPTED, count: files.length - compared }],
    aspects: [{ aspect: 'encrypted in the vault', compared: files.length, mismatched: hits.length }],
    detail: describeSearch({ files: files.length, bytes, canaries: canaries.length, declaredPlain }),
  });
}

/** Which file, or git repository, contains which text; each pair once. */
async function findInVault(vault: Vault, texts: readonly string[]) {
  const output = await vault.host.exec(['bash', '-c', SEARCH, 'search', '/vault'], texts.join('\n'));
  const pairs = new Set(output.match(/[^\0]+\0[^\0]+(?=\0)/g));
  return [...pairs].map((pair) => {
    const [file = '', text = ''] = pair.split('\0');
    return { file: file.replace(/^\.\//, ''), text };
  });
}

async function isWrongKeyRefused(vault: Vault): Promise<boolean> {
  const listed = await vault.host.exec([
    'find',
    '/vault/stream',
    '-name',
    'catalogue.json',
    '-printf',
    '%P\\n',
  ]);
  const [artifact] = listed.trim().split('\n');
  if (!artifact) throw new DrillError('vault: no artifact to try a wrong key on', { code: 'empty-vault' });
  await vault.host.writeFile('/run/keys/wrong', await loadAge().generateIdentity());
  const decrypting = await vault.host.runInGateway([
    'bash',
    '-o',
    'pipefail',
    '-c',
    'ssh -n -F /run/keys/config read get "$0" | age --decrypt --identity /run/keys/wrong',
    artifact,
  ]);
  const { exitCode, stdout, stderr } = await outputOf(decrypting);
  if (exitCode === 0) return false;
  // Any other failure proves nothing about the key.
  if (stdout === '' && /no identity matched/.test(stderr)) return true;
  throw new DrillError('vault: decrypting with a wrong key failed for another reason', {
    code: 'key-not-tried',
    output: stderr,
  });
}
