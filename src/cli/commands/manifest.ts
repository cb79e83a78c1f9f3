// swarm-drill manifest: records what production holds, before its backup. A failure must not keep that backup from running.
import { Command, InvalidArgumentError, Option } from 'commander';
import { STANDARD_OUTPUT } from '../../operations/manifest/output.ts';
import { lowerPriority } from '../../operations/manifest/priority.ts';
import { recordManifest, type RecordOptions } from '../../operations/manifest/record.ts';
import { minutes, type Seconds } from '../../support/clock.ts';
import { usage } from '../../support/errors.ts';
import { audienceOf } from '../../terminal/audience.ts';
import { EXIT, reportError } from '../../terminal/exit-codes.ts';
import { parseSeconds } from './options.ts';

const examples = `
Examples:
  swarm-drill manifest --output /srv/dumps/manifest.json.gz
  swarm-drill manifest shop wiki --output manifest.json.gz --engine ssh://backup@web-1

Run it just before the backup job, and back up its output. Failures are warnings with exit code 0, unless you pass --strict.`;

function parseTimeout(text: string): Seconds {
  const timeout = parseSeconds(text);
  if (timeout > minutes(24 * 60)) throw new InvalidArgumentError(`Expected at most 24h, got "${text}".`);
  return timeout;
}

const timeoutOption = (flag: string, description: string, usual: string): Option =>
  new Option(`${flag} <time>`, description).argParser(parseTimeout).default(parseTimeout(usual), usual);

type Options = Omit<RecordOptions, 'projects'> & { readonly strict?: boolean };

export const manifestSubcommand = new Command('manifest')
  .description("record production's files and row counts, for drills to compare the backup with")
  .argument('[project...]', 'Compose projects or stacks (default: all)')
  .requiredOption('--output <file>', 'the file to write or replace; - for standard output')
  .option(
    '--engine <host>',
    'unix://…, tcp://…, ssh://user@host, or a docker context (default: as the docker CLI)',
  )
  .addOption(
    timeoutOption('--timeout', 'timeout; whatever was not read by then is recorded as unknown', '10m'),
  )
  .addOption(
    timeoutOption('--count-timeout', 'timeout for the exact row counts of each server or SQLite file', '1m'),
  )
  .option('--count-untested', 'also run the counting commands that were never tested with a real server')
  .option('--no-hashes', 'do not hash a sample of the files')
  .option('--strict', 'exit with code 2 after a failure or a warning')
  .addHelpText('after', examples)
  .action(async (projects: readonly string[], { strict = false, ...options }: Options) => {
    const isPiped = [STANDARD_OUTPUT, '/dev/stdout'].includes(options.output);
    if (isPiped && process.stdout.isTTY)
      throw usage(
        'manifest: cannot write compressed data to a terminal',
        'Redirect standard output, or pass a file with --output.',
      );
    const warn = (text: string): void => {
      console.error(audienceOf(process.stderr).show(`swarm-drill: warning: ${text}`));
      if (strict) process.exitCode = EXIT.inconclusive;
    };
    const fail = (error: unknown): void => {
      reportError(error);
      warn('no complete manifest was written, so a drill cannot compare this backup with production');
    };
    process.once('uncaughtException', (error) => {
      fail(error);
      process.exit();
    });
    lowerPriority();
    await recordManifest({ ...options, projects }).then((summary) => {
      summary.warnings.forEach(warn);
      if (!isPiped) console.log(`wrote ${options.output}: ${summary.describe()}`);
    }, fail);
  });
