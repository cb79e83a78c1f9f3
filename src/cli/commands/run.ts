// swarm-drill run: runs drills, several side by side, and writes their reports.
import { join, resolve } from 'node:path';
import { Command } from 'commander';
import type { Tag } from '../../drill/tags.ts';
import { DEFAULT_REPORTS } from '../../support/project.ts';
import type { RunRequest } from '../../runner/run.ts';
import { select } from '../../runner/select/selection.ts';
import type { Shard } from '../../runner/select/shard.ts';
import {
  collectTag,
  enginesOption,
  engineVersionOption,
  evidenceOption,
  jsonOption,
  notifyOption,
  metricsOption,
  parseWholeNumber,
  parseMinutes,
  parseSeconds,
  parseShard,
  parseSize,
  parseWait,
  repeated,
  signingKeyFdOption,
  signingKeyOption,
  offlineOption,
  redactOption,
  verboseOption,
} from './options.ts';
import { readSubjects, requireRehearsable } from './run-subjects.ts';
import { warnOfNoDrills } from './run-nothing.ts';

interface Options extends Omit<RunRequest, 'reports'> {
  readonly reports?: string;
  readonly tag?: readonly Tag[];
  readonly passWithNoDrills?: boolean;
  readonly lastFailed?: boolean;
  readonly shard?: Shard;
  readonly lastGood?: boolean;
  readonly inFull?: string;
  readonly image?: readonly string[];
  readonly key?: string;
  readonly passphraseFile?: string;
}

const examples = `
Examples:
  swarm-drill run                                  every drill
  swarm-drill run backups/shop.dump                a database dump alone, without a drill file
  swarm-drill run shop --image db=postgres:18      would the backup survive this upgrade?
  swarm-drill run shop --rto 120                   one drill, with another objective
  swarm-drill run shop --keep                      keeps the swarm for inspection
  swarm-drill run shop --seed 5eed --size medium
  swarm-drill run --tag smoke --tag nightly        drills that have one of these tags
  swarm-drill run --last-failed                    drills whose last result was not "recovered"
  swarm-drill run --engine one --engine ssh://root@two
                                                   on two engines: a docker context and a host behind ssh
  swarm-drill run --tag weekly --shard 2/3         the second of three machines' parts

Exit codes: 0 recovered, 1 not recovered, 2 inconclusive, 64 usage error, 75 another run is active.`;

export const runSubcommand = new Command('run')
  .description('run drills (default: all) and write their reports')
  .argument(
    '[drill...]',
    'names of drills, see `swarm-drill list`, or paths of their files or of database dumps',
  )
  .option(
    '--image <[service=]image>',
    'rehearse an upgrade: restore with this image for the service (repeatable); for a dump, the image of its server',
    repeated(String),
  )
  .option('--key <file>', 'for an encrypted dump: the age identity or GPG key')
  .option('--passphrase-file <file>', 'for an encrypted dump: the file with its passphrase')
  .option('--tag <tag>', 'only drills with this tag: smoke, nightly or weekly (repeatable)', collectTag)
  .option(
    '--pass-with-no-drills',
    'exit with code 0 if no drill matches --tag, unless a drill had that tag in its last run',
  )
  .option('--last-failed', 'only drills whose last result in --reports was not "recovered"')
  .option('--shard <part>', 'run only this shard, e.g. 2/3; drills are split by name', parseShard)
  .option(
    '--jobs <number>',
    'number of drills to run in parallel (default: one per core, if there is enough memory)',
    parseWholeNumber,
  )
  .option(
    '--drill-limit <minutes>',
    'stop a drill that takes longer, as inconclusive (default: its RTO plus 30)',
    parseMinutes,
  )
  .addOption(enginesOption())
  .addOption(engineVersionOption())
  .option('--keep', 'keep the lab with the restored data, and print how to open it in a shell or browser')
  .option('--in-full <file>', 'write the unredacted output of other programs into this private file')
  .addOption(verboseOption())
  .addOption(redactOption())
  .addOption(offlineOption())
  .option('--seed <text>', 'seed of all generated data: the same seed gives the same data (default: random)')
  .option('--size <size>', 'amount of data: small, medium or large (default: small)', parseSize)
  .option(
    '--at <backup>',
    'restore an earlier stored backup: a date (2026-12-19), a timestamp, or a snapshot name',
  )
  .option('--last-good', 'find the newest stored backup that can be restored completely')
  .option(
    '--rto <seconds>',
    'override the recovery time objective of the drill, in seconds or as a duration like 4h',
    parseSeconds,
  )
  .option(
    '--rpo <seconds>',
    'override the recovery point objective of the drill, in seconds or as a duration like 26h',
    parseSeconds,
  )
  .option('--reports <directory>', 'where the reports are written (default: reports)')
  .addOption(signingKeyOption())
  .addOption(signingKeyFdOption())
  .addOption(evidenceOption())
  .addOption(notifyOption())
  .option(
    '--wait <minutes>',
    'wait this long for another run on this machine to finish; exit with code 75 on timeout (default: start immediately, in parallel)',
    parseWait,
  )
  .option(
    '--ledger-branch <branch>',
    'branch on origin that holds the ledger: fetched before the run, pushed when the run starts and ends',
  )
  .addOption(metricsOption())
  .option('--fail-on-regression', 'also exit with code 1 if a drill recovers slower than its saved timings')
  .option('--baseline <file>', 'saved timings for --fail-on-regression (default: baseline.json in --reports)')
  .option('--no-check', 'skip the type check of TypeScript drills')
  .addOption(jsonOption('the result (run.json)'))
  .addHelpText('after', examples)
  .action(async (words: string[], options: Options) => {
    const {
      tag: tags = [],
      lastFailed = false,
      shard,
      reports = DEFAULT_REPORTS,
      lastGood,
      passWithNoDrills,
      inFull,
      image: _image,
      key: _key,
      passphraseFile: _passphraseFile,
      ...request
    } = options;
    if (inFull !== undefined) await (await import('../../runner/in-full.ts')).writeInFull(inFull, reports);
    if (lastFailed && request.ledgerBranch !== undefined) {
      // A machine of CI has earlier results only in the ledger of that branch.
      const { fetchLedger } = await import('../../records/nights/ci/ledger-branch.ts');
      await fetchLedger({
        branch: request.ledgerBranch,
        reports: resolve(reports),
        repository: process.cwd(),
      });
    }
    const { names, files, dumpImage, ...ofSubjects } = await readSubjects(words, { ...options, reports });
    const selection = await select(
      { names, files, tags, passWithNoDrills, lastFailed, shard, reports },
      { at: request.at, images: ofSubjects.images, dumpImage },
    );
    if (selection.drills.length === 0) return warnOfNoDrills(tags);
    if (ofSubjects.images)
      requireRehearsable(selection.drills, {
        '--last-good': lastGood,
        '--ledger-branch': request.ledgerBranch,
        '--notify': request.notify,
        '--metrics': request.metrics,
        '--fail-on-regression': request.failOnRegression,
      });
    // A rehearsal reads the history of the ordinary runs, and does not add to it.
    const directories = ofSubjects.images
      ? { reports: join(reports, 'rehearsals'), ordinaryRuns: resolve(reports) }
      : { reports };
    const run = lastGood
      ? (await import('../../runner/last-good.ts')).findLastGood
      : (await import('../../runner/run.ts')).runDrills;
    process.exitCode = await run(selection, { ...directories, ...request, ...ofSubjects });
  });
