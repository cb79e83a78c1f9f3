// The workloads change nothing but their own stacks, so their tests share a swarm.
import { describe } from 'vitest';
import { useSwarm } from '../../support/swarm-lab.ts';
import { ledgerTests } from './ledger.ts';
import { notesTests } from './notes.ts';

const lab = useSwarm('workloads', { managers: 1, workers: 0 });

describe('the ledger', () => ledgerTests(lab));
describe('the notes', () => notesTests(lab));
