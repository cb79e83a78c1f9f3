// The checks of the vault that every drill makes: of one that backs nothing up, the vault says nothing.
import { expect, test } from 'vitest';
import { createRuntime } from '../../../../src/runner/jobs/runtime.ts';
import type { LabFacts } from '../../../../src/lab/lab.ts';
import type { Swarm } from '../../../../src/lab/swarm/swarm.ts';
import type { Vault } from '../../../../src/lab/vault/vault.ts';
import { InMemoryApplication, outagePlan, runInMemory } from '../../../support/in-memory-drill.ts';

const lab = { host: 'unix:///nowhere/docker.sock', images: [] } as unknown as LabFacts;
const host = { container: 'vault', startedAt: '2026-12-20T00:00:00Z', volumes: [], networks: [] };

/** Runs a drill with a vault whose disk is empty. */
const runWithEmptyVault = (isUsed: boolean, hasArtifacts = isUsed) => {
  const vault = {
    isUsed,
    hasArtifacts,
    parts: async () => [host],
    host: { exec: async () => '', gatewayParts: async () => host },
    unencryptedAccounts: new Set(),
  } as unknown as Vault;
  const runtime = createRuntime({ lab, run: 'test' });
  const inventory = async () => ({ topology: [], objects: {} });
  return runInMemory(
    { ...outagePlan(new InMemoryApplication()), recoveryPoint: 'latest' },
    {
      vaultChecks: (...args) => runtime.vaultChecks(...args),
      openVault: async () => vault,
      startSwarm: async () => ({ inventory, nodes: [], site: { lab } }) as unknown as Swarm,
    },
  );
};

test('a drill that had nothing to back up recovers without them', async () => {
  const { verdict, reason, checks } = await runWithEmptyVault(false);
  expect(verdict, reason).toBe('recovered');
  expect(checks.map(({ name }) => name).filter((name) => name.startsWith('vault'))).toEqual([]);
});

test('a drill whose backups are no longer there is unproven', async () => {
  const { verdict, reason } = await runWithEmptyVault(true);
  expect(verdict).toBe('inconclusive');
  expect(reason).toContain('no artifact to try a wrong key on');
});

test('a drill whose own job uses an account recovers, and encryption is not checked', async () => {
  const { verdict, reason, checks } = await runWithEmptyVault(true, false);
  expect(verdict, reason).toBe('recovered');
  expect(checks.find(({ name }) => name.includes('encrypted'))).toMatchObject({ notChecked: true });
});
