// The composition root of a drill's worker: gives the run its site, its vault and the facts about its environment.
import { statSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import type { Engine } from '../../lab/engine/engine.ts';
import { vaultContentsEncrypted } from '../../pipeline/verify/baseline/vault/encryption.ts';
import { vaultIsolatedFromSwarm } from '../../pipeline/verify/baseline/vault/isolation.ts';
import type { Conditions } from '../../drill/conditions.ts';
import type { Runtime } from '../../drill/runtime.ts';
import { nameOfLab } from '../../lab/embedded-homes.ts';
import { connect, reasonGone } from '../../lab/engine/connect.ts';
import { execInContainer } from '../../lab/engine/process.ts';
import { LabGuard } from '../../lab/guard/lab-guard.ts';
import { DRILL_LABEL, KEPT_MS, ROLE_LABEL, RUN_LABEL } from '../../lab/labels.ts';
import type { LabFacts } from '../../lab/lab.ts';
import { requireImages } from '../../lab/named/missing.ts';
import { findLabelled } from '../../lab/sweep.ts';
import { Vault } from '../../lab/vault/vault.ts';
import { programFrom, PROJECT } from '../../support/project.ts';
import { readCommit, toolVersion } from '../../support/version.ts';
import { Site } from '../../lab/swarm/site.ts';
import { Swarm } from '../../lab/swarm/swarm.ts';

interface RuntimeOptions {
  readonly lab: LabFacts;
  /** The run's id: part of every object's name and label. */
  readonly run: string;
  /** The images of the drill's plan. */
  readonly images?: Conditions['images'];
  /** With `--keep`: what the drill creates outlives the run. */
  readonly keep?: boolean;
}

export function createRuntime({ lab, run: id, images = [], keep = false }: RuntimeOptions): Runtime {
  const engine = connect(lab.host);
  const labelsOf = (drill: string): string[] => [`${RUN_LABEL}=${id}`, `${DRILL_LABEL}=${drill}`];
  // The lab's engine outlives the drill, so skip what it logged for earlier drills.
  const logged = lab.log === undefined ? 0 : (statSync(lab.log, { throwIfNoEntry: false })?.size ?? 0);
  const thisLab =
    lab.kind === 'embedded'
      ? `--lab ${nameOfLab(lab.host)}`
      : `--lab ${id} --engine ${lab.address ?? lab.host}`;
  let site: Site | undefined;
  let vault: Vault | undefined;
  return {
    async environment() {
      const info = await engine.info();
      return {
        engine: `Docker ${info.ServerVersion} (${lab.kind === 'embedded' ? 'embedded lab' : (lab.address ?? lab.host)})`,
        nodeEngine: await nodeVersion(engine, (await site?.nodeContainers())?.[0]),
        kernel: info.KernelVersion,
        images: [...lab.images, ...(vault?.objectStore ? [vault.objectStore.image] : [])].map(
          ({ role, reference, digest, source }) => ({ role, reference, digest, source }),
        ),
        tool: `${toolVersion()}, Node.js ${process.version}`,
        commit: await readCommit(PROJECT),
        lab: lab.description,
        ...(lab.limits && { isLowPriority: true }),
      };
    },
    openGuard: (reports) => LabGuard.open(lab, reports),
    async openSite(drill, scope, engineVersion, { isSpare } = { isSpare: false }) {
      requireImages(lab, images);
      const opened = await Site.open({ lab, run: id, drill, scope, keep: keep && !isSpare, engineVersion });
      if (!isSpare) site = opened;
      return opened;
    },
    startSwarm: (ofSite, topology, addressPool) => Swarm.start(ofSite, topology, addressPool),
    startMachine: (ofSite, topology) => Swarm.startAlone(ofSite, topology),
    async openVault(ofSite, scope, onArtifact, options) {
      vault = await Vault.open(ofSite, scope, onArtifact, options);
      return vault;
    },
    async vaultChecks(ofVault, swarm, canaries) {
      // If the drill stored no backup, there is no isolation or encryption to check.
      if (!ofVault.isUsed) return [];
      return [await vaultIsolatedFromSwarm(ofVault, swarm), vaultContentsEncrypted(ofVault, canaries)];
    },
    leftovers: (drill) => findLabelled(engine, ...labelsOf(drill)),
    async engineLog() {
      const log = lab.log === undefined ? undefined : await readFile(lab.log).catch(() => undefined);
      return log?.subarray(logged).toString('utf8');
    },
    engineUnreachable: () => reasonGone(engine),
    removeCommand: `${programFrom(process.cwd())} clean ${thisLab}`,
    openCommand: (drill) => `${programFrom(process.cwd())} open ${drill} ${thisLab}`,
    keptUntil: new Date(Date.now() + KEPT_MS).toISOString(),
    async shellCommand(drill, program = 'sh') {
      const { containers } = await findLabelled(engine, ...labelsOf(drill), `${ROLE_LABEL}=manager`);
      // Use the original address, because the local end of a tunnel closes when swarm-drill exits.
      const { host, address = host } = lab;
      const docker = URL.canParse(address) ? `docker --host ${address}` : `docker --context ${address}`;
      return `${docker} exec -it ${containers.sort()[0] ?? '<node>'} ${program}`;
    },
  };
}

async function nodeVersion(engine: Engine, id: string | undefined): Promise<string> {
  if (id === undefined) return 'unknown';
  return `Docker ${(await execInContainer(engine, id, ['docker', 'version', '--format', '{{.Server.Version}}'])).trim()}`;
}
