// A Docker engine, with the calls that this project uses. `connect` returns one; unit tests have one in memory.
import type Docker from 'dockerode';
import type { Readable } from 'node:stream';
import type { Seconds } from '../../support/clock.ts';
import { knowNames } from '../../support/redaction/names.ts';
import type * as api from './api.ts';
import { credentialsFor } from './credentials.ts';
import { EngineError } from './errors.ts';
import { endedHere } from './foreign-stops.ts';
import { demultiplex } from './frames.ts';
import { proxyArguments } from './proxies.ts';
import { refusalOf, sendRequest, type EngineRequest } from './request.ts';
import { type ExecOptions, startAttached, startProcess } from './start-process.ts';
import { scaled } from '../../support/timeout-scale.ts';

/** Calls reject with an `EngineError` if the engine refuses them. Objects are named by id or name. */
export interface Engine extends ReturnType<typeof callsOf> {
  /** The same engine with a time limit, which is scaled: calls that take longer, except streams, reject with a DrillError `no-answer`. */
  withLimit(limit: Seconds): Engine;
}

/** @param limit for each answer. Default none */
export const engineOver = (docker: Docker, limit?: Seconds): Engine => ({
  ...callsOf(docker, limit),
  withLimit: (other) => engineOver(docker, scaled(other)),
});

/** One line of what the engine answers while it pulls, builds or imports. */
export interface ProgressLine {
  /** Of the layer that the line is about. */
  readonly id?: string;
  /** E.g. `Downloading`, `Extracting`, `Pull complete`. */
  readonly status?: string;
  /** Bytes of the layer, while they arrive or are unpacked. */
  readonly progressDetail?: { readonly current?: number; readonly total?: number };
  /** Output of a build. */
  readonly stream?: string;
  readonly errorDetail?: { readonly message?: string };
  /** Engines before version 29 repeat the message here. */
  readonly error?: string;
}

export interface FollowOptions {
  readonly onLine?: (line: ProgressLine) => void;
  /** Ends the work when it is aborted; the call then rejects with the signal's reason. */
  readonly signal?: AbortSignal;
}

function callsOf(docker: Docker, limit: Seconds | undefined) {
  const send = <T>(request: EngineRequest): Promise<T> => sendRequest<T>(docker, request, limit);
  const get = <T>(path: string, query?: object): Promise<T> => send<T>({ method: 'GET', path, query });
  // The engine answers "null" for an empty list.
  const list = async <T>(path: string, query?: object): Promise<T[]> => {
    const answer = await get<T[] | Buffer>(path, query);
    if (Array.isArray(answer)) return answer;
    if (String(answer).trim() === 'null') return [];
    throw new EngineError(500, `the answer to GET ${path} is not a list`);
  };
  const filtered = (filters?: api.Filters): object | undefined => filters && { filters };
  const post = async (path: string, body?: object, query?: object): Promise<void> => {
    await send({ method: 'POST', path, body, query });
  };
  /** @returns the id of the new object */
  const create = async (
    path: string,
    body: object,
    more: Pick<EngineRequest, 'query' | 'authconfig'> = {},
  ): Promise<string> => {
    const { Name, Image } = body as { readonly Name?: string; readonly Image?: string };
    knowNames([Name, Image, (more.query as { readonly name?: string } | undefined)?.name]);
    const { ID, Id } = await send<{ ID?: string; Id?: string }>({ method: 'POST', path, body, ...more });
    return ID ?? Id ?? '';
  };
  const remove = async (path: string, query?: object): Promise<void> => {
    await send({ method: 'DELETE', path, query });
  };
  /** Returns the path of a container that this process is about to end. */
  const ending = (container: string): string => {
    endedHere.add(container);
    return `/containers/${container}`;
  };
  /** Builds, pulls and imports report failures in the stream, after status 200. */
  const completed = (
    stream: NodeJS.ReadableStream,
    onLine: FollowOptions['onLine'] = () => {},
  ): Promise<void> =>
    new Promise((done, fail) => {
      const finished = (error: Error | null, lines: ProgressLine[] | null): void => {
        const [failure] = lines?.flatMap((line) => line.errorDetail?.message ?? line.error ?? []) ?? [];
        if (error) fail(error);
        else if (failure !== undefined) fail(new EngineError(500, failure));
        else done();
      };
      docker.modem.followProgress(stream, finished, onLine);
    });
  const refused = (error: unknown): never => {
    throw refusalOf(error);
  };
  const secretsOrConfigs = (path: 'secrets' | 'configs') => ({
    list: () => list<api.SecretOrConfig>(`/${path}`),
    inspect: (name: string) => get<api.SecretOrConfig>(`/${path}/${name}`),
    create: (spec: api.SecretOrConfigSpec) => create(`/${path}/create`, spec),
    remove: (name: string) => remove(`/${path}/${name}`),
  });

  return {
    ping: async (): Promise<void> => {
      await get('/_ping');
    },
    info: () => get<api.EngineInfo>('/info'),
    /** Returns one line of JSON for each event from now on, until the stream is destroyed. */
    events: (filters: api.Filters) =>
      send<Readable>({ method: 'GET', path: '/events', query: { filters }, isStream: true }),

    swarm: {
      inspect: () => get<api.ClusterInspection>('/swarm'),
      init: (options: api.SwarmInit) => post('/swarm/init', options),
      join: (options: api.SwarmJoin) => post('/swarm/join', options),
      update: ({ Index }: api.ObjectVersion, spec: api.ClusterSpec, options?: api.SwarmUpdateOptions) =>
        post('/swarm/update', spec, { version: Index, ...options }),
      unlock: (UnlockKey: string) => post('/swarm/unlock', { UnlockKey }),
      /** The key (`SWMKEY-1-…`) of an autolocked swarm; empty for any other. */
      unlockKey: async () => (await get<{ UnlockKey: string }>('/swarm/unlockkey')).UnlockKey,
    },
    nodes: {
      list: () => list<api.Member>('/nodes'),
      inspect: (id: string) => get<api.Member>(`/nodes/${id}`),
      update: (id: string, { Index }: api.ObjectVersion, spec: api.MemberSpec) =>
        post(`/nodes/${id}/update`, spec, { version: Index }),
      /** Works even if the node is up. */
      remove: (id: string) => remove(`/nodes/${id}`, { force: true }),
    },
    services: {
      /** @param options.status adds `ServiceStatus` */
      list: (options?: { readonly filters?: api.Filters; readonly status?: boolean }) =>
        list<api.ServiceInspection>('/services', options),
      inspect: (service: string) => get<api.ServiceInspection>(`/services/${service}`),
      /** @param login to the registry, for nodes to pull the image */
      create: (spec: api.ServiceSpec, login?: object) =>
        create('/services/create', spec, { authconfig: login }),
      update: (service: string, { Index }: api.ObjectVersion, spec: api.ServiceSpec) =>
        post(`/services/${service}/update`, spec, { version: Index }),
      remove: (service: string) => remove(`/services/${service}`),
    },
    tasks: { list: (filters?: api.Filters) => list<api.TaskInspection>('/tasks', filtered(filters)) },
    secrets: secretsOrConfigs('secrets'),
    configs: secretsOrConfigs('configs'),

    networks: {
      list: (filters?: api.Filters) => list<api.NetworkInspection>('/networks', filtered(filters)),
      inspect: (network: string) => get<api.NetworkInspection>(`/networks/${network}`),
      create: async (spec: api.NetworkSpec): Promise<void> => {
        await create('/networks/create', spec);
      },
      remove: (network: string) => remove(`/networks/${network}`),
      /** @param address default: a free one */
      connect: (network: string, Container: string, address?: string) =>
        post(`/networks/${network}/connect`, {
          Container,
          ...(address !== undefined && { EndpointConfig: { IPAMConfig: { IPv4Address: address } } }),
        }),
      disconnect: (network: string, Container: string) =>
        post(`/networks/${network}/disconnect`, { Container, Force: true }),
    },
    volumes: {
      list: async (filters?: api.Filters) =>
        (await get<{ Volumes: api.VolumeInspection[] | null }>('/volumes', filtered(filters))).Volumes ?? [],
      inspect: (volume: string) => get<api.VolumeInspection>(`/volumes/${volume}`),
      create: (spec: api.VolumeSpec) => post('/volumes/create', spec),
      /** @param options.force removes it even if the driver can't */
      remove: (volume: string, options?: { readonly force?: boolean }) =>
        remove(`/volumes/${volume}`, options),
    },

    containers: {
      /** @param options.all includes stopped ones */
      list: (options?: { readonly all?: boolean; readonly filters?: api.Filters }) =>
        list<api.ContainerSummary>('/containers/json', options),
      inspect: (container: string) => get<api.ContainerInspection>(`/containers/${container}/json`),
      create: ({ name, ...spec }: api.ContainerSpec) =>
        create('/containers/create', spec, name === undefined ? {} : { query: { name } }),
      async start(container: string) {
        await post(`/containers/${container}/start`);
        endedHere.delete(container);
      },
      /** Starts it with its streams attached, and sends `input`. */
      startAttached: (container: string, input?: ExecOptions['input']) =>
        startAttached(docker, container, input).catch(refused),
      /** @param options.grace before it is killed @param options.signal e.g. `SIGINT`. Default: that of the image */
      stop: (
        container: string,
        { grace, signal }: { readonly grace?: Seconds; readonly signal?: string } = {},
      ) =>
        post(`${ending(container)}/stop`, undefined, {
          ...(grace !== undefined && { t: grace }),
          ...(signal !== undefined && { signal }),
        }),
      kill: (container: string) => post(`${ending(container)}/kill`),
      pause: (container: string) => post(`/containers/${container}/pause`),
      unpause: (container: string) => post(`/containers/${container}/unpause`),
      /** Kills it if it runs. @param options.keepVolumes keeps its anonymous volumes */
      remove: (container: string, { keepVolumes = false }: { readonly keepVolumes?: boolean } = {}) =>
        remove(ending(container), { force: true, ...(!keepVolumes && { v: true }) }),
      /** Files that it changed outside of mounts. */
      changes: (container: string) => list<api.LayerChange>(`/containers/${container}/changes`),
      /** A tar of its file system, without mounts. Read it to the end or destroy it. */
      export: (container: string) =>
        docker.getContainer(container).export().catch(refused) as Promise<Readable>,
      /** Time that its programs have computed since it started, on all cores together. */
      cpuSeconds: async (container: string) => {
        const query = { stream: false, 'one-shot': true };
        const { cpu_stats } = await get<api.ContainerStats>(`/containers/${container}/stats`, query);
        return cpu_stats.cpu_usage.total_usage / 1e9;
      },
      /** Standard output and error in order. @param options.tail number of last lines */
      logs: async (container: string, lines: api.LogLines = {}) => {
        const raw = await docker
          .getContainer(container)
          .logs({ stdout: true, stderr: true, follow: false, ...lines })
          .catch(refused);
        return demultiplex(raw).toString('utf8');
      },
      /** A tar of `path`, with owners and modes. Read it to the end, since the engine holds the container until then. */
      readArchive: (container: string, path: string) =>
        docker.getContainer(container).getArchive({ path }).catch(refused) as Promise<Readable>,
      /** Unpacks a tar into the directory `path`. @param options.keepOwners default: root owns everything */
      async writeArchive(
        container: string,
        path: string,
        tar: Readable,
        { keepOwners = false }: { readonly keepOwners?: boolean } = {},
      ): Promise<void> {
        // If the tar breaks off, the request would wait for the rest forever.
        const broken = new AbortController();
        tar.once('error', (error) => broken.abort(error));
        const options = { path, abortSignal: broken.signal, ...(keepOwners && { copyUIDGID: '1' }) };
        const sent = docker.getContainer(container).putArchive(tar, options);
        await sent.catch((error: unknown) => {
          // Report what broke the tar instead of the abort.
          broken.signal.throwIfAborted();
          return refused(error);
        });
      },
      /** In a running container. */
      startProcess: (container: string, argv: readonly string[], options?: Omit<ExecOptions, 'input'>) =>
        startProcess(docker, container, argv, options).catch(refused),
    },

    images: {
      list: () => list<api.ImageSummary>('/images/json'),
      inspect: (image: string) => get<api.ImageInspection>(`/images/${image}/json`),
      pull: async (
        reference: string,
        { onLine, signal, platform }: FollowOptions & { readonly platform?: string | undefined } = {},
      ) => {
        const authconfig = await credentialsFor(reference);
        const options = { authconfig, ...(platform && { platform }), ...(signal && { abortSignal: signal }) };
        try {
          await completed(await docker.pull(reference, options).catch(refused), onLine);
        } catch (error) {
          signal?.throwIfAborted();
          throw error;
        }
      },
      /** @param context a tar with the Dockerfile and the files that it copies */
      build: async (t: string, context: Readable, { onLine }: Pick<FollowOptions, 'onLine'> = {}) =>
        completed(
          await docker
            // Also when it fails, no container of a step stays.
            .buildImage(context, { t, forcerm: true, buildargs: proxyArguments() })
            .catch(refused),
          onLine,
        ),
      /** Makes an image from a tar of a root file system. @param changes Dockerfile instructions */
      import: async (reference: string, tar: Readable, changes: readonly string[] = []) => {
        const [repo, tag] = reference.split(':');
        await completed(await docker.importImage(tar, { repo, tag, changes: [...changes] }).catch(refused));
      },
      /** @param tar as `docker save` writes it */
      load: async (tar: Readable) => completed(await docker.loadImage(tar).catch(refused)),
      /** @param repo another name, with its tag */
      tag: (image: string, repo: string) => post(`/images/${image}/tag`, undefined, { repo }),
      /** Removes the name, and the image if it has no other. Refused while a container uses it. */
      remove: (reference: string) => remove(`/images/${reference}`),
      /** A tar for `docker load`. */
      save: (reference: string) => docker.getImage(reference).get().catch(refused) as Promise<Readable>,
      /** Asks the registry for the image without downloading it. */
      inspectInRegistry: async (reference: string) => {
        const authconfig = await credentialsFor(reference);
        const path = `/distribution/${reference}/json`;
        return send<api.RegistryInspection>({ method: 'GET', path, authconfig });
      },
    },
    plugins: {
      list: () => list<api.PluginInspection>('/plugins'),
      /** @param tar with config.json and the root file system */
      create: async (name: string, tar: Readable) => {
        await send({ method: 'POST', path: '/plugins/create', query: { name }, file: tar });
      },
      enable: (name: string, timeout: Seconds) => post(`/plugins/${name}/enable`, undefined, { timeout }),
    },
  };
}
