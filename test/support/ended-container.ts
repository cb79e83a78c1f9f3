// What an engine says of a container that has ended with an error, for tests without an engine.
export const ENDED = {
  Created: '2026-12-20T14:39:00Z',
  RestartCount: 0,
  State: {
    Status: 'exited',
    ExitCode: 1,
    StartedAt: '2026-12-20T14:39:00Z',
    FinishedAt: '2026-12-20T14:39:01Z',
  },
};

/** The labels of a task of the service `shop_web`. */
export const OF_WEB = { 'com.docker.swarm.service.name': 'shop_web', 'com.docker.swarm.task.id': 'task' };
