// Recognises keys, env files and credentials by their paths. A manifest has no hash of them, since a hash helps to guess a password.

const NAME =
  /pass|secret|token|key|cred|netrc|(?:^|[._-])env(?:rc)?(?:$|[._-])|^id_(?:rsa|dsa|ecdsa|ed25519)|\.(?:pem|p8|p12|pfx|jks|kdbx)$/i;
const DIRECTORY = /(?:^|\/)\.?(?:secrets?|keys|credentials|ssh|gnupg)\//i;

/** Errs on the side of secrecy: `monkey.jpg` counts, too. */
export const isSecretFile = (path: string): boolean =>
  NAME.test(path.slice(path.lastIndexOf('/') + 1)) || DIRECTORY.test(path);
