// A sample recovery plan, with a failure of each standing, and a reader of a plan's commands.
import markdownIt from 'markdown-it';
import type { RecoveryPlan } from '../../../src/operations/plan/plan.ts';
import type { Section } from '../../../src/operations/plan/sections.ts';

const line =
  'npx swarm-drill restore "$DRILL" --node "ssh://$MANAGER_1" --node "ssh://$MANAGER_2" --node "ssh://$WORKER_DATA"';

const section = (title: string, standing: Section['standing']): Section => ({
  title,
  sign: '`docker node ls` says that the swarm has no leader.',
  standing,
  proven: '2026-12-20',
  time: 'about 70 s',
  timeBasis: 'estimate: 40.0 s with fixtures + 30.0 s to send 3.0 GB at 100 MB/s',
  loss: 'up to 30 h',
  warnings: [],
  procedure: {
    on: 'a manager that runs',
    steps: [{ number: 1, note: 'Restore everything.', line }],
    variables: {},
  },
});

export const PLAN: RecoveryPlan = {
  name: 'shop',
  madeAt: '2026-12-20T12:00:00.000Z',
  alerts: ['A restore would skip /srv/bills.'],
  sections: [
    section('All nodes are lost', { tone: 'good', word: '', reason: '' }),
    section('The quorum is lost', {
      tone: 'bad',
      word: 'Not recovered',
      reason: 'The service db does not start.',
    }),
    section('Power cut', { tone: 'open', word: 'Overdue', reason: 'It should recover every 26 h.' }),
  ],
  untested: [
    'One manager is lost',
    'Damage is noticed late (the drill file skips it: the NAS keeps snapshots)',
  ],
  setUp: [
    {
      note: 'Clone the project to its permanent location.',
      line: 'git clone -- https://git.example.org/team/shop.git shop && cd shop &&\ngit checkout --detach 4f3de74c0b1a4f3de74c0b1a4f3de74c0b1a4f3d',
    },
    { note: 'Mount or copy the backup so that it is at `/mnt/restic`.', line: '' },
  ],
  extractions: [
    {
      title: 'restic repository at /mnt/restic',
      steps: [{ note: 'List the snapshots.', line: 'restic --no-lock -r "${READ_FROM:?}" snapshots' }],
    },
  ],
  needs: [{ term: 'Backup', text: 'restic repository at /mnt/restic' }],
  variables: 'DRILL=shop  # the drill of your stored backup',
};

/** Returns the blocks of code below each heading. */
export function codeByHeading(markdown: string): Map<string, string[]> {
  const tokens = markdownIt().parse(markdown, {});
  const sections = new Map<string, string[]>();
  let blocks: string[] = [];
  for (const [index, { type, content }] of tokens.entries())
    if (type === 'heading_open')
      sections.set(tokens[index + 1]?.content.replace(/^\d+\. /, '') ?? '', (blocks = []));
    else if (type === 'code_block') blocks.push(content);
  return sections;
}
