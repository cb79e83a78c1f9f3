// For .ci/run: prints the steps of the time that the argument names, one a line, with a tab between name and command.
import { TIMES } from './projects.ts';
import { stepsAt } from './steps.ts';

const time = TIMES.find((one) => one === process.argv[2]);
if (time === undefined) {
  console.error(`schedule: expected one of ${TIMES.join(', ')}, got "${process.argv[2] ?? ''}"`);
  process.exitCode = 64;
} else for (const { name, command } of stepsAt(time)) console.log(`${name}\t${command}`);
