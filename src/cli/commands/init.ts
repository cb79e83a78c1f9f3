// swarm-drill init: from compose files to a drill of their backup.
import { relative } from 'node:path';
import { Command } from 'commander';
import { initDrill, type InitOptions } from '../../stack/init/init.ts';
import { asReachedHere, FILES } from '../../support/project.ts';

const examples = `
Examples:
  swarm-drill init deploy/shop.yml                  write drills/shop.drill.yml
  swarm-drill init base.yml live.yml --name shop    files that are deployed together, as the stack "shop"
  swarm-drill init shop.yml --from s3:https://s3.example/backup --env backup.env
                                                    also look into the restic repository
  swarm-drill init --runbook ops/restore.sh         rehearse your own restore script`;

export const initSubcommand = new Command('init')
  .description('write a drill of the backup of a stack, from its compose files')
  .argument('[file...]', 'compose files, in the order of `docker stack deploy -c`')
  .option('--name <stack>', 'name that the stack is deployed under (default: the name of the file)')
  .option('--runbook <file>', 'rehearse this script or Markdown page: the drill restores by following it')
  .option('--force', 'replace the drill if it exists')
  .option('--counts', 'write nothing: print lines for the backup job that count the data of production')
  .option(
    '--from <store>',
    'look into the store of the backups: a restic or borg repository, archives, a directory',
  )
  .option('--env <file>', 'file with what the store needs, such as RESTIC_PASSWORD, as NAME=value')
  .addHelpText('after', examples)
  .action(async (files: string[], options: Omit<InitOptions, 'project'>) => {
    const { name, drill, file, todos, problems, isEmpty, counts, notes } = await initDrill(files, {
      project: FILES,
      ...options,
    });
    if (options.counts) return console.log(counts.join('\n'));
    const path = relative(process.cwd(), file);
    console.log(`wrote ${path}`);
    if (options.name === undefined && options.runbook === undefined)
      console.log(
        `The stack is called ${name}. If \`docker stack ls\` has another name, pass it with --name.`,
      );
    for (const { isFatal, reason, position } of problems)
      console.error(
        `${isFatal ? 'Docker refuses the stack' : 'note'}: ${relative(process.cwd(), position.file)}, line ${position.line}: ${reason}`,
      );
    for (const note of notes) console.error(`note: ${note}`);
    if (isEmpty)
      console.error(
        'note: no service keeps data here. If this stack makes backups, name the stack that it backs up.',
      );
    if (todos.length > 0) console.log('\nOnly you know these:');
    for (const { line, where, what } of todos) console.log(`  ${path}:${line}  ${where}: ${what}`);
    if (counts.length > 0)
      console.log(
        [
          '',
          'To compare with production, add these lines to the job that writes the dump, after it ($dump is its path):',
          ...counts.map((line) => `  ${line}`),
        ].join('\n'),
      );
    const steps = [
      ...(todos.length > 0 ? ['Fill in these lines.'] : []),
      `\`swarm-drill validate ${drill}\` checks the drill without starting anything.`,
      `\`swarm-drill run ${drill}\` restores the backup.`,
      '`swarm-drill ci init` runs it every night, and proposes how often it has to recover.',
    ];
    console.log(
      asReachedHere(['', 'Next:', ...steps.map((step, index) => `${index + 1}. ${step}`)].join('\n')),
    );
  });
