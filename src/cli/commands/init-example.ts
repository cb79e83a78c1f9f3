// swarm-drill init --example: a drill that runs without a production backup.
import { relative } from 'node:path';
import { writeExample } from '../../operations/init/example/write-example.ts';
import { usage } from '../../support/errors.ts';
import { asReachedHere, FILES, projectFile } from '../../support/project.ts';

export async function initExample(composeFiles: readonly string[]): Promise<void> {
  if (composeFiles.length > 0)
    throw usage(
      '--example writes its own stack, and takes no compose file',
      'Pass either --example or a compose file.',
    );
  for (const file of await writeExample(FILES)) console.log(`wrote ${relative('.', file)}`);
  const steps = [
    '`swarm-drill run` fills the example stack with test data, runs the backup job, destroys and restores the stack, and compares the data.',
    `Break the backup: in ${projectFile('example/backup.sh')}, change \`pg_dump\` to \`pg_dump --exclude-table-data=orders\`. Run the drill again to see it fail.`,
    `Try every failure: add the line \`disaster: all\` to ${projectFile('drills/example.drill.yml')}.`,
    'To drill your own backup job, read docs/guides/2-backup-job.md.',
  ];
  console.log(
    asReachedHere(['', 'Next:', ...steps.map((step, index) => `${index + 1}. ${step}`)].join('\n')),
  );
}
