// A node image like `docker:dind`, which is built on Alpine: beside the engine and a few packages, it has only the programs of BusyBox.
import { nodeRecipe } from '../../../src/lab/image/engine-versions.ts';
import type { ImageRecipe } from '../../../src/lab/lab.ts';

const KEPT = ['busybox', 'docker*', 'containerd*', 'ctr', 'runc', 'tini*', '*tables*', 'openssl'];

export const BUSYBOX_NODE: ImageRecipe = {
  ...nodeRecipe,
  role: 'busybox-node',
  debian: {
    ...nodeRecipe.debian,
    packages: [...nodeRecipe.debian.packages, 'busybox'],
    after: [
      ...(nodeRecipe.debian.after ?? []),
      `find "$1/usr/bin" "$1/usr/sbin" ! -type d ${KEPT.map((name) => `! -name '${name}'`).join(' ')} -delete`,
      'chroot "$1" busybox --install -s /usr/bin',
      // For kernels without nftables.
      'cd "$1/usr/local/sbin" && mkdir .iptables-legacy && for name in iptables iptables-save iptables-restore ip6tables; do ln -s /usr/sbin/xtables-legacy-multi .iptables-legacy/$name; done',
    ],
  },
};
