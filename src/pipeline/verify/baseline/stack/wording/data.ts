// The words for data that a drill with fixtures could not compare.
import { defineFindings } from '../../../../../model/finding.ts';

export const found = defineFindings({
  'no-data-to-compare': () =>
    'there is no file or row to compare: add a `seed`, and check what `restore` declares `empty`',
  'no-stable-data': () => 'it has no data that stayed the same during the backup job',
  'not-in-baseline': () => 'it did not exist before the backup job',
  'server-unreadable': () => 'swarm-drill cannot read the data of this server: query it in `expect`',
  'marker-not-restored': () => ({
    text: "the drill's marker was not restored, so the application may have created this data again",
    advice:
      'Let the job and the runbook cover all of it, including hidden files, or declare it `empty` in `restore`',
  }),
  'mounts-not-compared': ({ mounts }: { mounts: string }) => `some mounts were not compared: ${mounts}`,
  'mounts-unproven': ({ mounts, advice }: { mounts: string; advice: string }) => ({ text: mounts, advice }),
});
