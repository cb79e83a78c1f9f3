// Asks the kernel of an engine what it can do. It need not be this machine's, and all nodes of a lab share it.
import { readFileSync } from 'node:fs';
import type { Engine } from './engine/engine.ts';
import { completedOutput } from './engine/process.ts';
import type { KernelFeature } from './lab.ts';
import { OWNER_LABEL, ownerOf, RUN_LABEL, TOOL_LABEL } from './labels.ts';
import { startTool } from './tool-container.ts';

/**
 * Also loads the modules that the kernel has. That must happen before the first node starts: an engine looks for IPVS only once.
 * @param image the tools image. The official image of nodes has only the `ip` of BusyBox, which can't try ESP
 * @throws DrillError `command-failed`
 */
export async function probeKernel(engine: Engine, image: string): Promise<KernelFeature[]> {
  const argv = ['sh', '-c', readFileSync(new URL('./kernel.sh', import.meta.url), 'utf8')];
  const probe = await startTool(
    engine,
    { image, argv },
    {
      Labels: { [TOOL_LABEL]: '', [RUN_LABEL]: 'kernel', [OWNER_LABEL]: ownerOf(process.pid) },
      HostConfig: { CapAdd: ['NET_ADMIN', 'SYS_MODULE'] },
    },
  );
  const found = await completedOutput(probe, { argv, where: "the lab's engine" });
  return found.split('\n').filter(Boolean) as KernelFeature[];
}
