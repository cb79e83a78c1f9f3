// How Compose and Swarm differ, as far as that is known without a machine. What they do on one is in their `Deployment`.
import { composeImage } from '../../lab/image/recipes.ts';
import type { ImageRecipe } from '../../lab/lab.ts';
import type { StackFacts } from '../../project/compose/facts.ts';

export interface Orchestrator {
  /** What one set of compose files is called. */
  readonly unit: 'project' | 'stack';
  /** What it creates for a service of the compose files. */
  readonly creates: 'containers' | 'services';
  /** Whether it needs a swarm manager, and spreads over several machines. */
  readonly hasNodes: boolean;
  /** Whether it can start a stopped container again. Swarm replaces the task. */
  readonly reusesContainers: boolean;
  /** Whether secrets and configs may be external. */
  readonly storesSecrets: boolean;
  /** Images that the lab needs to run it. */
  readonly images: readonly ImageRecipe[];
  readonly words: { readonly deploy: string; readonly machines: string; readonly unsetVariable: string };
}

const COMPOSE: Orchestrator = {
  unit: 'project',
  creates: 'containers',
  hasNodes: false,
  reusesContainers: true,
  storesSecrets: false,
  images: [composeImage],
  words: {
    deploy: 'prepare the projects',
    machines: 'the new machine',
    unsetVariable: 'docker compose would leave it empty',
  },
};

const SWARM: Orchestrator = {
  unit: 'stack',
  creates: 'services',
  hasNodes: true,
  reusesContainers: false,
  storesSecrets: true,
  images: [],
  words: {
    deploy: 'deploy the stacks',
    machines: 'the new nodes',
    unsetVariable: 'docker stack deploy would silently leave it empty',
  },
};

/** A drill has either Compose projects or stacks. */
export const orchestratorOf = ({ stacks }: { readonly stacks: readonly StackFacts[] }): Orchestrator =>
  stacks.some(({ project }) => project) ? COMPOSE : SWARM;
