// A sample recovery plan, with a failure of each standing.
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
  needs: [{ term: 'Backup', text: 'restic repository /mnt/restic' }],
  variables: 'DRILL=shop  # the drill of your stored backup',
};
