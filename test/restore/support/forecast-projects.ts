// Projects whose drill is green although a real restore would refuse them, or skip some of their data.
import { type Project, PYTHON, web } from '../../compose/support/projects.ts';

export const idle = { image: PYTHON, init: true, command: ['sleep', 'infinity'] };

interface Additions extends Partial<Project> {
  readonly services?: object;
  readonly volumes?: object;
  /** Other top-level fields of the compose file. */
  readonly compose?: object;
}

/** Returns a web server with one restored volume, and these additions. */
export const galleryWith = ({ services, volumes, compose, files, backup, drill }: Additions): Project => ({
  files: {
    'compose.yml': {
      services: { web: { ...web, volumes: ['media:/media'] }, ...services },
      volumes: { media: null, ...volumes },
      ...compose,
    },
    ...files,
  },
  backup: { 'media/1.txt': 'picture', ...backup },
  drill: {
    expect: [{ http: 'web:8080/1.txt', contains: 'picture' }],
    ...drill,
    restore: { media: { files: '/media' }, ...drill?.restore },
  },
});

export const MACHINE_BOUND = galleryWith({
  services: {
    bound: {
      ...idle,
      command: ['python3', '-m', 'http.server', '8080'],
      ports: ['192.0.2.7:8080:8080'],
      devices: ['/dev/radio-stick'],
      cpus: 512,
      runtime: 'kata',
      logging: { driver: 'loki', options: { 'loki-url': 'https://me:tulip@logs.invalid' } },
      networks: { proxy: { ipv4_address: '10.77.5.10' }, lan: {} },
      volumes: ['cloud:/cloud'],
    },
  },
  volumes: { cloud: { driver: 'rclone', driver_opts: { password: 'tulip' } } },
  compose: {
    networks: {
      proxy: { external: true },
      lan: {
        driver: 'macvlan',
        driver_opts: { parent: 'enp9s0.20' },
        ipam: { config: [{ subnet: '10.88.0.0/24' }] },
      },
    },
  },
  drill: { restore: { cloud: { empty: 'it is remote' } } },
});

export const withPassword = (dotenv: string): Project =>
  galleryWith({
    services: { app: { ...idle, environment: { PASSWORD: '${PW:-none}' } } },
    files: { '.env': dotenv },
    drill: { env: { PW: 'tulip-$of-the-lab', UNUSED: 'tulip-unused' } },
  });

export const withRadio = (backup: Project['backup'], restore: Project['drill']['restore'] = {}): Project =>
  galleryWith({
    services: { stick: { ...idle, devices: ['/dev/radio-stick'], volumes: ['radio:/data'] } },
    volumes: { radio: null },
    backup,
    drill: { 'leave-out': { stick: 'it needs a device' }, restore },
  });

export const EXTERNAL_SECRET = galleryWith({
  services: { app: { ...idle, secrets: ['key'] } },
  compose: { secrets: { key: { external: true } } },
  drill: { secrets: { key: { command: 'echo tulip-key' } } },
});
