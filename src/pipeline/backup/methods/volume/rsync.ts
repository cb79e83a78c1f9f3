// A volume as a directory at the vault, by rsync over ssh. Each snapshot is a whole tree, in which files that did not change are hard
// links of those in the snapshot before.
import { randomUUID } from 'node:crypto';
import { SSH } from '../../../../lab/vault/ssh-config.ts';
import type { Limit } from '../../../../model/method.ts';
import { finding } from '../../../../support/errors.ts';
import { step } from '../../../../support/trace.ts';
import { FAILURES, type Program } from '../../../../lab/vault/failures.ts';
import type { VolumeMethod } from '../../../../lab/containers/volume.ts';
import {
  defineVolumeMethod,
  CONCURRENT_WRITES,
  NO_FLAGS,
  PLAIN_FILES,
  ZEROS_AS_HOLES,
} from './define-volume-method.ts';
import { DATA, fillWith, runnerOf, vaultRunner } from './repository.ts';

/** rsync(1), EXIT VALUES. What an exit code of ssh means is in its message. */
const RSYNC: Program = {
  name: 'rsync',
  changing: [24],
  failures: {
    10: FAILURES.unreachable,
    20: FAILURES.interrupted,
    23: FAILURES.incomplete,
    24: FAILURES.incomplete,
    30: FAILURES.unreachable,
    35: FAILURES.unreachable,
  },
};

const LIST = 'kept.list';
const ENV = { RSYNC_RSH: SSH.join(' ') };

const UNENCRYPTED: Limit = {
  sentence:
    'encryption: rsync stores the files unencrypted, so give your backup server an encrypted disk, such as a LUKS volume',
  loses: ['encrypted in the vault'],
};

const PRESERVE: Readonly<
  Record<'basic' | 'all', { readonly flags: readonly string[]; readonly limits: readonly Limit[] }>
> = {
  basic: {
    flags: ['-a'],
    limits: [
      ...PLAIN_FILES,
      {
        sentence:
          'a change to a file, if its size and its modification time (in whole seconds) stay the same',
      },
    ],
  },
  all: {
    flags: ['-aHAXS', '--numeric-ids', '--modify-window=-1'],
    limits: [
      {
        sentence: 'a change to a file, if its size and its modification time (in nanoseconds) stay the same',
      },
      ZEROS_AS_HOLES,
    ],
  },
};

export interface RsyncOptions {
  /** `basic` is `rsync -a`; `all` also keeps hard links, extended attributes, ACLs and holes. Default `basic`. */
  readonly preserve?: keyof typeof PRESERVE;
}

/**
 * Copies a volume to the vault with rsync, one snapshot a backup.
 *
 * rsync restores a corrupted file without an error, so the vault keeps an encrypted list of each file's metadata and
 * hash, and a restore verifies every file against it. The report lists files that disappear during the backup. An
 * unreadable file fails it.
 *
 * A completed backup can't be changed. But someone with the backup key can upload a forged file with the size and time
 * of a real one, and the next backup then keeps the forgery.
 */
export function rsync({ preserve = 'basic' }: RsyncOptions = {}): VolumeMethod {
  const { flags, limits } = PRESERVE[preserve];
  return defineVolumeMethod({
    name: preserve === 'basic' ? 'rsync' : `rsync, preserve ${preserve}`,
    limits: [...limits, NO_FLAGS, UNENCRYPTED, CONCURRENT_WRITES],

    async backup(volume, artifact, { copying }) {
      const account = await artifact.account('rsync');
      // Volumes with the same name on two nodes have other files, which may have the same size and time.
      const snapshot = `${preserve}.${volume.node.name}.${volume.name}/${randomUUID()}`;
      await copying(volume, async () => {
        const run = runnerOf(RSYNC, volume, account, { argv: ['rsync', ...flags], env: ENV });
        await run([`${DATA}/`, `vault:${snapshot}/`], { volumes: { [volume.name]: `${DATA}:ro` } });
      });
      // The vault moves the snapshot to where the appending key can't reach it, then lists it: a restore compares every byte with the list.
      await vaultRunner(volume, account)(['keep', snapshot], {}, (list) => artifact.put(LIST, list));
      return { snapshot };
    },

    async restore(artifact, volume, filling) {
      const { snapshot } = artifact.metadata;
      const account = await artifact.account('rsync');
      const run = runnerOf(RSYNC, volume, account, { argv: ['rsync', ...flags], env: ENV });
      const paths = [`vault:${snapshot}/`, `${DATA}/`];
      const compare = (): Promise<string> =>
        vaultRunner(volume, account)(['differing', snapshot], {
          input: artifact.open(LIST),
          failures: { 77: FAILURES.noRecoveryPoint },
        });
      await filling(async () => {
        // At the same time: the vault reads each file once for both.
        const both = [
          step('compare the snapshot with its list', compare),
          fillWith(volume, run, paths, ['rsync', ...flags, ...paths]),
        ] as const;
        await Promise.allSettled(both);
        const [differences] = await Promise.all(both);
        const { code, reason, hint } = FAILURES.damaged;
        if (differences !== '') throw finding(reason, { code, hint, output: differences });
      });
    },
  });
}
