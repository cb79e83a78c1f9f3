// swarm-drill swarm: backs up the state of a real swarm into one encrypted file, and restores it. Docker has no such commands.
import { Command, Option } from 'commander';
import type { OpeningOptions, SealingOptions } from '../../../swarm-backup/file/keys.ts';
import { jsonOption, parseDescriptor, repeated } from '../options.ts';
import { bundleCommand } from './bundle.ts';
import { managerOptions, type ManagerOptions, withManager } from './swarm-manager.ts';
import { renderBackup, renderRestore } from '../../../terminal/swarm-outcome.ts';
import { runCommand } from '../../../terminal/command-outcome.ts';
import { toolVersion } from '../../../support/version.ts';

interface CommonOptions extends ManagerOptions {
  readonly unlockKeyFile?: string;
  readonly json?: boolean;
}
interface BackupOptions extends CommonOptions, SealingOptions {
  readonly output: string;
  readonly overwrite?: boolean;
  readonly raftSnapshot?: boolean;
  readonly dryRun?: boolean;
}
interface RestoreOptions extends CommonOptions, OpeningOptions {
  readonly input: string;
  readonly yes?: boolean;
  readonly force?: boolean;
  readonly addressIsFree?: boolean;
  readonly allowOlderEngine?: boolean;
  readonly newUnlockKeyFile?: string;
}

const exits = `
Exit codes: 0 done, 1 not possible with this swarm or this file, 2 the machine or the engine failed, 64 wrong usage, 130 stopped by a
second Ctrl-C: the next command undoes what is unfinished.`;

const backupExamples = `
Examples:
  swarm-drill swarm backup --output /mnt/off-site/swarm.age --recipient age1…
  pass show swarm | swarm-drill swarm backup --output swarm.age --passphrase-fd 0
  swarm-drill swarm backup --output swarm.age --recipient-file keys.txt --node swarm-drill-…-manager-1-1
${exits}`;

const restoreExamples = `
Examples:
  swarm-drill swarm restore --input swarm.age --identity-file key.txt
  swarm-drill swarm restore --input swarm.age --identity-file key.txt --yes     replaces an existing swarm
  swarm-drill swarm restore --input swarm.age --passphrase-fd 0 --unlock-key-file unlock.txt
  swarm-drill swarm restore … --unlock-key-file unlock.txt --new-unlock-key-file new-unlock.txt     several autolocked managers
${exits}`;

const passphraseFdOption = (): Option =>
  new Option(
    '--passphrase-fd <number>',
    'read the passphrase from an open file descriptor; 0 is standard input',
  ).argParser(parseDescriptor);

const backupCommand = new Command('backup')
  .description('write the state of the swarm into one encrypted file; everything keeps running')
  .requiredOption('--output <file>', 'the file to write, preferably on another machine')
  .option('--overwrite', 'replace the file if it exists')
  .option(
    '--recipient <age1…>',
    'encrypt the backup for this age recipient (can be repeated)',
    repeated(String),
  )
  .option('--recipient-file <file>', 'encrypt the backup for the recipients in this file, one per line')
  .option('--passphrase-file <file>', 'encrypt the backup with the passphrase in this file')
  .addOption(passphraseFdOption())
  .option('--unlock-key-file <file>', 'verify that this file contains the unlock key of the autolocked swarm')
  .option(
    '--raft-snapshot',
    'first force a raft snapshot on all managers by briefly setting the snapshot interval to 1; makes a restore 10 to 20 s faster',
  )
  .option('--no-raft-snapshot', 'the default')
  .option('--dry-run', 'find out whether a backup is possible, and write nothing')
  .addHelpText('after', backupExamples)
  .action(({ json = false, dryRun = false, ...options }: BackupOptions) =>
    runCommand('backup', json, renderBackup, async () => {
      const { readSealingKey, readUnlockKey } = await import('../../../swarm-backup/file/keys.ts');
      const { resolveOutput } = await import('../../../swarm-backup/file/paths.ts');
      const { fileTarget } = await import('../../../swarm-backup/file/target.ts');
      const { backup } = await import('../../../swarm-backup/backup.ts');
      const { forecastBackup, shortenLog } = await import('../../../swarm-backup/before-backup.ts');
      const { recoverInterrupted } = await import('../../../swarm-backup/undo.ts');
      const sealWith = readSealingKey(options);
      const unlockKey =
        options.unlockKeyFile === undefined ? undefined : readUnlockKey(options.unlockKeyFile, 'swarm');
      const { output, overwrite = false } = options;
      return withManager({ ...options, stops: false }, async (manager) => {
        const target = fileTarget(await resolveOutput({ output, overwrite }, manager.root));
        if (dryRun) return forecastBackup(manager, unlockKey);
        const recovered = await recoverInterrupted(manager, 'backup', unlockKey);
        if (options.raftSnapshot) await shortenLog(manager);
        const made = await backup(manager, { target, sealWith, unlockKey, tool: toolVersion() });
        return { ...made, recovered };
      });
    }),
  );

const restoreCommand = new Command('restore')
  .description('restore a `swarm backup` file on this host; rolls back to the old state on failure')
  .requiredOption('--input <file>', 'the file to restore')
  .option('--yes', 'replace an existing swarm (its directory is preserved)')
  .option('--force', 'restore even if this file was already restored; later changes are lost')
  .option(
    '--address-is-free',
    'assert that no other machine has the address of the manager, even if the network answers for it',
  )
  .option(
    '--allow-older-engine',
    'restore on an older Docker version, which drops the settings it does not know',
  )
  .option('--identity-file <file>', 'decrypt the backup with an age identity in this file')
  .option('--passphrase-file <file>', 'decrypt the backup with the passphrase in this file')
  .addOption(passphraseFdOption())
  .option('--unlock-key-file <file>', 'the unlock key of an autolocked swarm at the time of the backup')
  .option(
    '--new-unlock-key-file <file>',
    'if an autolocked swarm gets a new unlock key, write it to this new file (default: show it on the terminal)',
  )
  .addHelpText('after', restoreExamples)
  .action(({ json = false, ...options }: RestoreOptions) =>
    runCommand('restore', json, renderRestore, async () => {
      const { readOpeningKey, readUnlockKey } = await import('../../../swarm-backup/file/keys.ts');
      const { requireReadableFile } = await import('../../../swarm-backup/file/paths.ts');
      const { fileSource } = await import('../../../swarm-backup/file/target.ts');
      const { restore } = await import('../../../swarm-backup/restore.ts');
      const { findSidecarsOfSwarm } = await import('../../../project/sidecars/of-swarm.ts');
      const { unlockKeyKeeper } = await import('./new-unlock-key.ts');
      const openWith = await readOpeningKey(options);
      const unlockKey =
        options.unlockKeyFile === undefined ? undefined : readUnlockKey(options.unlockKeyFile, 'backup');
      const source = fileSource(await requireReadableFile(options.input));
      const { yes = false, force = false } = options;
      return withManager(options, async (manager) => {
        const keepUnlockKey = await unlockKeyKeeper({ ...options, json }, manager.root);
        return restore(manager, {
          source,
          openWith,
          yes,
          force,
          addressIsFree: options.addressIsFree,
          allowsOlderEngine: options.allowOlderEngine,
          unlockKey,
          keepUnlockKey,
          awaitsServices: { findSidecars: findSidecarsOfSwarm },
        });
      });
    }),
  );

const toBackUp = managerOptions({
  why: ', only to undo an interrupted restore',
  limit: 'timeout for taking a consistent copy (default: 2)',
});
const toRestore = managerOptions({
  limit: 'timeout for the engine to stop, to start, and to restart what was running (default: 2)',
});
for (const option of [...toBackUp, jsonOption('the result')]) backupCommand.addOption(option);
for (const option of [...toRestore, jsonOption('the result')]) restoreCommand.addOption(option);

export const swarmSubcommand = new Command('swarm')
  .description("back up a swarm's state from one of its managers to an encrypted file, or restore it")
  .addCommand(backupCommand)
  .addCommand(restoreCommand)
  .addCommand(bundleCommand);
