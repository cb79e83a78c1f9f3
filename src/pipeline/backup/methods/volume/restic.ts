// A volume in a restic repository at the vault, by sftp or in S3: encrypted and deduplicated before it leaves its node.
import type { Account } from '../../../../model/account.ts';
import { SSH } from '../../../../lab/vault/ssh-config.ts';
import { seconds } from '../../../../support/clock.ts';
import { DrillError } from '../../../../support/errors.ts';
import { step } from '../../../../support/trace.ts';
import { FAILURES, type Program } from '../../../../lab/vault/failures.ts';
import type { Volume, VolumeMethod } from '../../../../lab/containers/volume.ts';
import { defineVolumeMethod, NO_FLAGS, REPOSITORY_LIMITS } from './define-volume-method.ts';
import { DATA, fillWith, runnerOf, retryAfter, type CommonOptions, type Run } from './repository.ts';

/** https://restic.readthedocs.io/en/stable/075_scripting.html#exit-codes */
const RESTIC: Program = {
  name: 'restic',
  changing: [3],
  failures: {
    2: {
      code: 'restic-crashed',
      reason: 'restic crashed',
      hint: 'Try again with the restic version that created the repository. Also report the crash, with the error output, to the restic project.',
    },
    3: FAILURES.incomplete,
    10: FAILURES.noRepository,
    11: FAILURES.locked,
    12: FAILURES.wrongPassword,
  },
};

const PASSWORD = 'restic-password';
const REPOSITORY = 'repository';
/**
 * How long it waits for a lock that excludes it. Such a lock is never ours: backups share theirs, even those that a killed one
 * left behind, and a restore takes none. So none is broken here.
 */
const LOCK_TIMEOUT = '10s';
/**
 * A backup whose last upload fails waits for that upload forever: `Repository.Flush` hands it to workers that have ended (seen in
 * 0.18.0, with a vault whose disk was full). When it is interrupted, it prints what had failed.
 */
const STALL_TIMEOUT = seconds(30);

/** Where the repository is, and how restic connects to it. */
const BACKENDS = {
  ssh: {
    kind: 'restic',
    /** Returns options, environment and timeout of every run on a repository of that account. */
    connect: ({ path }: Account, repository: string): CommonOptions => ({
      argv: [
        ...['--repo', `sftp:vault:${path}/${repository}`],
        ...['--option', `sftp.command=${SSH.join(' ')} vault sftp`],
      ],
    }),
    /** The repository as an operator names it. */
    example: 'sftp:vault:repository',
    /** The one to restore from: the vault keeps the repository as it was when this snapshot arrived. */
    repositoryOf: (snapshot: string) => `kept/${snapshot}`,
  },
  s3: {
    kind: 's3',
    connect: ({ address, port, path }: Account, repository: string): CommonOptions => ({
      argv: [
        ...['--repo', `s3:http://${address}:${port}/${path}/${repository}`],
        ...['--option', 's3.bucket-lookup=path'],
      ],
      env: { AWS_SHARED_CREDENTIALS_FILE: '/run/vault/credentials', AWS_DEFAULT_REGION: 'us-east-1' },
      // It retries for a quarter of an hour, for every subcommand.
      stallTimeout: STALL_TIMEOUT,
    }),
    example: 's3:http://vault/repository',
    repositoryOf: () => REPOSITORY,
  },
} as const;
type Backend = (typeof BACKENDS)[keyof typeof BACKENDS];

export interface ResticOptions {
  /** How the repository at the vault is reached: over ssh (sftp), or as an S3 bucket. Default `ssh`. */
  readonly via?: keyof typeof BACKENDS;
}

/**
 * Backs a volume up into a restic repository at the vault. `s3` needs a vault with an object store.
 *
 * All volumes of a drill share one repository. A snapshot with unreadable files (exit code 3) is never restored, unless
 * they only disappeared during the backup. The method waits 10 s for another client's lock, and never breaks it:
 * `restic unlock` can't see processes in other containers. It interrupts restic after 30 s without activity, or before
 * a retry that is more than 15 s away.
 *
 * The backup key can only add files, but invalid files are enough to make a repository unusable. With sftp, a restore
 * therefore reads a copy that the vault made after the backup. A bucket has no such copy, so its owner has to remove
 * those files.
 *
 * With a bucket of your own:
 * - Pass the credentials in the file that `AWS_SHARED_CREDENTIALS_FILE` names.
 * - Prevent overwrites with a policy on `If-None-Match`, or with versioning and a key that can't delete versions.
 * - `Please reduce your request rate` can also mean that the object store is full.
 */
export function restic({ via = 'ssh' }: ResticOptions = {}): VolumeMethod {
  const backend = BACKENDS[via];
  return defineVolumeMethod({
    name: via === 'ssh' ? 'restic' : `restic, via ${via}`,
    limits: [...REPOSITORY_LIMITS, NO_FLAGS, { sentence: 'times after 2262', loses: ['mtime after 2262'] }],

    async backup(volume, artifact, { copying }) {
      const run = resticRunner(backend, await artifact.account(backend.kind, [PASSWORD]), volume, REPOSITORY);
      let snapshot = '';
      await copying(volume, async () => {
        const create = () => step('create the repository', () => run(['init']));
        snapshot = await retryAfter(FAILURES.noRepository, create, () => backUp(volume, run));
      });
      return { snapshot };
    },

    async restore(artifact, volume, filling) {
      const { snapshot } = artifact.metadata;
      const account = await artifact.account(backend.kind, [PASSWORD]);
      const run = resticRunner(backend, account, volume, backend.repositoryOf(snapshot));
      const restoration = ['restore', snapshot, '--target', '/', '--sparse', '--verify', '--no-lock'];
      const typed = ['restic', '--repo', backend.example, ...restoration] as const;
      // It compares each piece of a file with its hash. When one is damaged, it reports consequences; what is damaged is what a check says.
      await filling(() =>
        fillWith(volume, run, restoration, typed).catch(async (error: unknown) => {
          if (error instanceof DrillError && error.code === 'restic-failed')
            await run(['check', '--read-data', '--no-lock'], { otherwise: FAILURES.damaged });
          throw error;
        }),
      );
    },
  });
}

/** `--quiet` leaves the summary and drops the progress; a cache in a throwaway container is of no use. */
function resticRunner({ connect }: Backend, account: Account, volume: Volume, repository: string): Run {
  const { argv, ...connection } = connect(account, repository);
  const common = ['restic', '--json', '--quiet', '--no-cache', '--retry-lock', LOCK_TIMEOUT];
  const password = ['--password-file', `/run/vault/${PASSWORD}`];
  return runnerOf(RESTIC, volume, account, { argv: [...common, ...argv, ...password], ...connection });
}

/** Returns the snapshot's whole id: a prefix, or `latest`, may be another one's. */
async function backUp({ node, name }: Volume, run: Run): Promise<string> {
  // Grouped by its tag, a volume is compared with its last snapshot, from any node.
  const which = ['--host', node.name, '--tag', `volume=${name}`, '--group-by', 'tags'];
  const printed = await run(['backup', ...which, DATA], {
    stallTimeout: STALL_TIMEOUT,
    volumes: { [name]: `${DATA}:ro` },
  });
  return /"snapshot_id":"([0-9a-f]{64})"/.exec(printed)?.[1] ?? '';
}
