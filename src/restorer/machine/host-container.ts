// Starts a container that sees the processes of a machine, and whose program runs as long as this process keeps its input open.
import { PassThrough } from 'node:stream';
import type { ContainerSpec } from '../../lab/engine/api.ts';
import type { Engine } from '../../lab/engine/engine.ts';
import { createTool, removeTool, type ToolSpec } from '../../lab/tool-container.ts';
import { withSignal } from '../../support/trace.ts';

/** Ctrl-C does not end it, since the clean-up needs it. @returns its id */
export async function startHostContainer(
  engine: Engine,
  tool: ToolSpec,
  settings: Pick<ContainerSpec, 'name' | 'Labels'> = {},
): Promise<string> {
  const HostConfig = { PidMode: 'host', AutoRemove: true, SecurityOpt: ['label=disable'] };
  const id = await createTool(engine, tool, { ...settings, HostConfig });
  try {
    const { io } = await withSignal(new AbortController().signal, () =>
      engine.containers.startAttached(id, new PassThrough()),
    );
    io.on('error', () => undefined).resume();
    return id;
  } catch (error) {
    await removeTool(engine, id);
    throw error;
  }
}
