// The machines of a restore as the loaders and the checks see them.
import type { ImageFact, LabFacts } from '../../lab/lab.ts';
import { Node } from '../../lab/swarm/node/node.ts';
import { Swarm } from '../../lab/swarm/swarm.ts';
import type { VolumeAccess } from '../../lab/tool-container.ts';
import type { Helper } from './helper.ts';

/** A container that sees the processes of its machine. */
export type MachineContainer = Pick<Helper, 'machine' | 'id'>;

export class RealSwarm extends Swarm {
  readonly #here = new Map<string, string>();
  readonly #helpers: readonly MachineContainer[];

  /** @param helpers the first is on a manager, or on the only machine @param images those of the restore's own tools */
  constructor(helpers: readonly MachineContainer[], images: readonly ImageFact[]) {
    const lab: LabFacts = { host: '', kind: 'engine', description: 'real machines', images, template: '' };
    super(
      lab,
      helpers.map((helper, index) => nodeOf(helper, lab, index === 0 ? 'manager' : 'worker')),
    );
    this.#helpers = helpers;
  }

  /** Lets backup tools write straight into a volume or folder that this process finds at `directory`. */
  reachDirectly(node: string, source: string, directory: string): void {
    this.#here.set(`${node} ${source}`, directory);
  }

  override async accessFromHere({ name }: Node, source: string): Promise<VolumeAccess | undefined> {
    return this.#helpers.find(({ machine }) => machine.name === name)?.machine.accessFromHere(source);
  }

  override localDirectory({ name }: Node, source: string): string | undefined {
    return this.#here.get(`${name} ${source}`);
  }
}

/** What a drill runs on a node itself runs in the helper. */
function nodeOf(
  { machine: { name, engine }, id }: MachineContainer,
  lab: LabFacts,
  role: Node['role'],
): Node {
  const spec = {
    name,
    role,
    address: '',
    network: '',
    volume: '',
    engineVersion: undefined,
    labels: {},
    script: '',
  };
  return new Node({ lab, spec, id, outer: engine }, engine);
}
