// A volume in a borg repository at the vault, over ssh: encrypted and deduplicated before it leaves its node. The artifact also holds
// the repository's key, for a repository that has lost it.
import { randomUUID } from 'node:crypto';
import { text } from 'node:stream/consumers';
import type { Account } from '../../../../model/account.ts';
import { SSH } from '../../../../lab/vault/ssh-config.ts';
import { step } from '../../../../support/trace.ts';
import { FAILURES, type FailureKind, type Program } from '../../../../lab/vault/failures.ts';
import type { Volume, VolumeMethod } from '../../../../lab/containers/volume.ts';
import { defineVolumeMethod, REPOSITORY_LIMITS } from './define-volume-method.ts';
import { DATA, fillWith, runnerOf, vaultRunner, retryAfter, type Run } from './repository.ts';

const range = (first: number, last: number, failure: FailureKind): Record<number, FailureKind> =>
  Object.fromEntries(Array.from({ length: last - first + 1 }, (_, index) => [first + index, failure]));

/** The modern ones: https://borgbackup.readthedocs.io/en/1.4-maint/internals/frontends.html#message-ids */
const BORG: Program = {
  name: 'borg',
  changing: [1, 100, 103, 107],
  failures: {
    1: FAILURES.incomplete,
    3: FAILURES.interrupted,
    12: FAILURES.damaged,
    13: FAILURES.noRepository,
    14: FAILURES.full,
    ...range(15, 17, FAILURES.damaged),
    20: FAILURES.full,
    31: FAILURES.noRecoveryPoint,
    ...range(40, 44, FAILURES.wrongPassword),
    ...range(50, 53, FAILURES.wrongPassword),
    ...range(70, 75, FAILURES.locked),
    80: FAILURES.unreachable,
    87: FAILURES.unreachable,
    ...range(90, 99, FAILURES.damaged),
    ...range(100, 127, FAILURES.incomplete),
  },
};

const PASSPHRASE = 'borg-passphrase';
const KEY = 'borg.key';
/** Seconds. borg breaks a lock whose holder is dead, which it can detect: every holder runs at the vault. */
const LOCK_TIMEOUT = 20;

const ENV = {
  BORG_RSH: SSH.join(' '),
  BORG_PASSCOMMAND: `cat /run/vault/${PASSPHRASE}`,
  BORG_EXIT_CODES: 'modern',
  // Answers to its questions, which it therefore does not ask.
  BORG_RELOCATED_REPO_ACCESS_IS_OK: 'yes',
  BORG_UNKNOWN_UNENCRYPTED_REPO_ACCESS_IS_OK: 'no',
  // Names of files are bytes, and not all of them are ASCII.
  LC_ALL: 'C.UTF-8',
};

/**
 * Backs a volume up into a borg repository at the vault.
 *
 * All volumes of a drill share one repository. Each backup includes the output of `borg key export`, which a restore
 * imports if the repository has lost its key. Warnings count as failures, except for files that changed or disappeared,
 * which the report lists. borg waits 20 s for a lock.
 *
 * `--append-only` does not prevent `borg delete`, so the vault makes a hard-linked copy of the repository after each
 * backup, which no client can write to.
 */
export const borg = (): VolumeMethod =>
  defineVolumeMethod({
    name: 'borg',
    limits: [
      ...REPOSITORY_LIMITS,
      {
        // borg ignores that it may not set them: containers don't have the capability (CAP_LINUX_IMMUTABLE).
        sentence: 'the flags immutable and append-only (chattr +i, +a)',
        loses: ['immutable files'],
      },
      {
        sentence: 'times before 1970, which are restored as 1970, and after 2038, which are restored as 2038',
        loses: ['mtime before 1970', 'mtime after 2038', 'mtime after 2262'],
      },
    ],

    async backup(volume, artifact, { copying }) {
      const account = await artifact.account('borg', [PASSPHRASE]);
      const run = borgRunner(volume, account);
      const repository = `ssh://vault${account.path}/repository`;
      const archive = `${volume.name}-${randomUUID()}`;
      const volumes = { [volume.name]: `${DATA}:ro` };
      await copying(volume, async () => {
        const init = ['init', '--encryption', 'repokey-blake2', repository];
        const create = () => step('create the repository', () => run(init));
        await retryAfter(FAILURES.noRepository, create, () =>
          run(['create', `${repository}::${archive}`, DATA], { volumes }),
        );
      });
      // The appending key can still delete from the repository, so the vault makes a recovery point of what is in it now.
      await vaultRunner(volume, account)(['keep', archive]);
      await run(['key', 'export', repository], {}, (key) => artifact.put(KEY, key));
      return { archive };
    },

    async restore(artifact, volume, filling) {
      const { archive } = artifact.metadata;
      const account = await artifact.account('borg', [PASSPHRASE]);
      const run = borgRunner(volume, account);
      const atVault = vaultRunner(volume, account);
      const view = (await atVault(['view', archive], { failures: { 77: FAILURES.noRecoveryPoint } })).trim();
      const repository = `ssh://vault${view}`;
      try {
        const importKey = async (): Promise<unknown> => {
          const files = { [`run/vault/${KEY}`]: await text(artifact.open(KEY)) };
          const load = ['key', 'import', repository, `/run/vault/${KEY}`];
          return step('import the key', () => run(load, { files }));
        };
        // It authenticates each piece of a file: no separate check, which would read everything twice.
        const extract = ['extract', '--sparse', '--numeric-ids'];
        const typed = [...extract, `ssh://vault/repository::${archive}`];
        // Most repositories still have their key.
        await filling(() =>
          retryAfter(FAILURES.wrongPassword, importKey, () =>
            fillWith(volume, run, [...extract, `${repository}::${archive}`], ['borg', ...typed]),
          ),
        );
      } finally {
        // A view that stays does no harm, and an error here must not mask why the restore failed.
        await atVault(['leave', view]).catch(() => undefined);
      }
    },
  });

const borgRunner = (volume: Volume, account: Account): Run =>
  runnerOf(BORG, volume, account, {
    argv: ['borg', '--log-json', '--lock-wait', String(LOCK_TIMEOUT)],
    env: ENV,
  });
