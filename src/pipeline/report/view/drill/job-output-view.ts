// The output of a backup job that exited with code 0, for the page, the terminal and JUnit.
import type { Report } from '../../schema.ts';
import { capitalize } from '../format.ts';

/** Returns none for a green drill: the comparison has shown that the errors did no harm. */
export const listJobErrors = ({ verdict, job }: Report): { lead: string; errors: readonly string[] }[] =>
  (verdict === 'recovered' ? [] : (job?.outputs ?? []))
    .filter(({ errors }) => errors.length > 0)
    .map(({ of, errors }) => ({ lead: `${of} exited with code 0, but printed`, errors }));

export const buildJobOutput = ({ verdict, job }: Report) =>
  job?.outputs && {
    isOpen: verdict === 'not-recovered',
    outputs: job.outputs.map(({ of, node = '', output }) => ({ title: capitalize(of), node, output })),
  };
