// The words that programs use when they say what is wrong. Any other word may be a name, a password or a row of data.

/**
 * Words that at least two message catalogues have, of GNU's tools, git, GnuPG, Postgres and MariaDB among others, without names of people; then those in errors of Docker, restic,
 * MongoDB's tools, applications and swarm-drill itself, and those of file and directory names.
 */
const WORDS = `
abbreviated abbreviation abi able abnormally abort aborted aborting about above absent absolute accept accepted accepting accepts access
accessed accesses accessible accessing accesskeyid accidentally according account accounts accumulate ack acknowledged acl acquire acquired
across act action actions activate activated activation active actual actually adapter add added adding addition additional additionally
addr address addresses addrs adds adjust adjusted adjusting adjustment admin administrator advanced advertise advertised affect affected
affects after afterwards again against age agent aggregate aggregated aggregates aggregation aggressive ago ahead algorithm algorithms alias
aliases align aligned alignment all alloc allocate allocated allocating allocation allow allowed allowing allows almost alone along
alphanumeric alpn already also alter altering alternate alternative although always am ambiguous among amount an analyze ancestor ancestors
and anew annotate annotation annotations anonymous another answer answered answers any anymore anyone anything anyway aof apache apart api
app apparent apparmor appdata appear appeared appears append appended appending applicable application applied applies apply applying
applyops appropriate approval apps april arch architecture archive archived archiver archives are area aren arg argp args argument arguments
argv arithmetic arn around arp array arrays arrived artifact artifacts as ascii ask asked askpass asks assert assertion assets assign
assigned assigning assignment assignments associated assume assumed assuming assumption assurance assymetric async asynchronous at atime
atomic attach attached attaching attachment attachments attempt attempted attempting attempts attestation attestations attr attribute
attributes attrs audience audit august auth authenticate authenticated authentication authenticator author authorities authority
authorization authorize authorized auto autocommit automatic automatically auxiliary availability available avatars average avoid await away
aws back backend background backing backoff backslash backslashes backspace backup backups backward bad bag bak balancer balancing bandwidth
bare base basebackup based basefs bash basic batch baud bbolt be bean bearer became because become becomes been before began begin beginning
begins behavior behind being bell belong belonging belongs below best better between beyond bidi big bigger bigint bin binaries binary bind
binding bindings bindir bit bitlen bitmap bits blank blanks blob blobs block blocked blocking blocks body bogus boltdb bool boolean boot
bootstrap border borg both bound boundaries boundary bounds bpf brace bracket bracketed branch break breakpoint breaks bridge bring brings
broadcast broadcasting broken broker brought browser bsd bson btree bucket buckets buf buffer buffering buffers build builder building
buildkit built builtin bundle bus busy but button by bypass byte bytes ca cache cached caches caching caddy calculate calculated calculating
call callback callbacks called caller calling calls came can cancel canceled canceling cancelled candidate candidates cannot canonical
canonicalize cap capabilities capability capacity captured card cardinality careful carriage case cast casts cat catalog catalogs category
caught cause caused causes caution cc cd cdi cer cert certain certbag certificate certificates certification cgroup cgroupparent chain
chains challenge change changed changes changing channel char character characteristics characters charnum chars chdir check checked
checking checkpoint checkpoints checks checksum checksums child children chmod choose chosen chown chroot chunk chunks cidr cipher
ciphersuite ciphertext circular claim claims class classes clause clauses clean cleaned cleaning cleanly cleanup clear cleared clearing
clickhouse client clientid clients clientsecret clobber clobbered clock clone cloned cloning close closed closes closing cloud cluster
clustered clusterid clustering clusters cmd code coded codes collatable collate collating collation collations collect collecting collection
collections colon colons color colors cols column columns combination combine combined come comes comma command commands commas comment
comments commit commits committed committing common communication compact compare compared compares comparing comparison compatibility compatible
compilation compile compiled complete completed completely completes completion compliant component components compose composite compound
compress compressed compressible compressing compression compressor compute computed computing concatenate concatenation concern concurrency
concurrent concurrently condition conditional conditions conf confchange config configs configuration configurations configure configured
configuring confirm conflict conflicting conflicts conn connect connected connecting connection connections connectivity connector conntrack
consecutive consider considered consist consistency consistent console constant constraint constraints construct constructing constructor
constructs consul consult consumed consumption contact contain contained container containerd containers containing contains content
contents context contiguous continuation continue continued continues continuing control controller controlling controls conventions
conversation conversion conversions convert converted converting cookie cookies copied copies copy copying copyright core correct corrected
correctly corresponding corrupt corrupted corruption cors cost could couldn count counted counter counters counting counts cover coverage
covered covers cpu cpuperiod cpus cpuset cpusetcpus cpusetmems cpushares cr crash crashed crashes crc create created createentry
createindexes creates creating creation cred credential credentials creds criteria critical crl crls cross crt crypt cryptobyte csrf csv
ctime ctl ctrl ctx ctxapinamekey ctype cumulative current currently cursor curve custom cut cwd cycle cyclic daemon daily damaged damages
dangerous dangling dash data database databases databuffer datadir datapath dataset date dates datetime datetimes day days db dbname
dbpointer dd deactivate dead deadline deadlock death debug debugger debugging december decide decimal declaration declarations declare
declared declares decode decoded decoder decoding decompress decompressed decompresses decompression decrypt decrypted decrypting decryption
deep default defaulting defaults deferrable deferred define defined definer definition definitions deflate delay delegate delete deleted
deletes deleting deletion delim delimited delimiter delimiters delivered delivery delta demand denied deny depend dependencies dependency
dependent depending depends deploy deployed deployment deprecated deprecation depth dereference derive derived desc descend describe described description
descriptions descriptor descriptors deserialize deserializing designed desired dest destination destinations destroy detach detached
detaching detail detailed details detect detected detecting detection determine determined determines determining dev developer device
devicecode devices df diagnose diagnostic diagnostics dial dialed dialer dialing dialog dict dictionaries dictionary did didn died diff
differ difference differences different differential differently differs diffid digest digests digit digits dimension dir direct direction
directive directly directories directory dirs dirty disable disabled disables disabling disallow disallowed discard discarded discarding
discards discipline disconnect disconnected disconnection discover discovered discovery disk disks display displayed displaying displays
distance distinct distribution diverged divide division django dns dnsnames do doc docker dockerd dockerexec dockerfile document documentation
documented documents does doesn doing domain domains don done dot dotted double down downgrade download downloaded downloading downstream
dpopkey draft drill drills drive driver drivers drop dropped dropping dry dsa due dump dumped dumping dumps dup duplicate duplicated
duplicates duration during dword dynamic dynamically each earlier early ec ecdsa echo ecscontainer edit editing editor effect effective
effort egress eight either eject elapsed elasticsearch election element elements elevated elif elliptic else elsewhere elt email embedded
embedding emerg emit emptied empty enable enabled enables enabling enc encapsulation enclosing encode encoded encoder encoding encodings
encountered encrypt encrypted encryption end ended endian endianness endif ending endpoint endpoints ends engine engines enlarge enough
ensure enter entered entering entire entity entries entropy entry entrypoint enum env environment eof eol epoch equal equality equals
equivalent erase erased err errcode errexit errgroup errno erroneous error errors escape escaped escapes escaping establish established
establishing estimate etc etcd evaluate evaluates evaluating evaluation even event events ever every everything ex exact exactly examine
example examples exceed exceeded exceeding exceeds except exception exchange exclude excluded excluding exclusion exclusive exclusively exec executable
executables execute executed executing execution executor exhausted exist existed existence existing exists exit exited exiterror exiting
exits exp expand expanded expansion expect expectation expectations expected expecting expects expensive experimental expert expiration
expire expired expires expiresin expiry explain explicit explicitly exponent export exported exporter exporting exposed expr expression
expressions ext extend extended extends extension extensions extent external extra extract extracted extracting extraction extraneous
facilities facility factor factory fail failed failing fails failsafe failure failures fall fallback falling false families family far fast
faster fatal fault fd fdatasync fe feature features february feed feedback fetch fetched fetcher fetching few fewer ff field fields fifo
file fileinfo filename filenames filepath files filesystem fill filled filter filtered filters final finalize finalizers finalizing find
finding finds finger fingerprint finish finished finishing fips firewall first fit five fix fixed fixing flag flagging flags float floating
flow flows fluentd flush flushed flushing fmt folder folders follow followed following follows footer for forbidden force forced forces
forcing foreground foreign forget fork forked form format formats formatted formatting forward forwarding found four fragment frame free
freebsd freed freeze frequency fresh from frontend fsck fstat fsync ftp full fully func funcname function functionality functions further
future gap garbage gateway gather gathering gave gc general generate generated generating generation generator generic geometric geometry
get getidentity gets getting gid gids gif git gitlab give given gives giving glob global globals globbing gnu go goaway goes going gone good
google goroutine goroutines got gpg gpl gpu graceful grant granted grants graph graphdriver greater greeting grep gridfs group grouping groups
grow grpc gssapi guarantee guess gz gzip had half hand handle handled handler handles handling handoff handshake handshaker handshakers
hang hangs hangup happen happened happens hard hardware has hash hashing hasn have haven having hba head header headers headings headline heads
health healthcheck healthy heap heartbeat held hello help helper here hex hexadecimal hidden hide hierarchy high higher hijack hint hints
histogram historical history hit hits hmac hold holding holds hole holes home honor hook horizontal host hostip hostname hostnames hosts hot
hour hourly hours how however hpack htm html http httpclient httpdate https hyperv hyphens iam iat icc iconv icu id ident identical
identified identifier identifiers identify identities identity idle ids if iflag ifname ignore ignored ignores ignoring illegal image images
imap imds immediate immediately immutable impersonate impersonation implement implementation implemented implicit implied implies import
imported importing impossible improper improperly in inaccessible inactivity inbound include included includes including inclusively
incoming incompatible incomplete inconsistency inconsistent incorrect increase increasing increment incremental indentation independent
index indexed indexes indexing indicate indicated indicates indicator indices individual infinite inflight influxdb info information
informational ingest ingress inherit inheritance inherited inherits ini init initdb initial initialise initialised initialization initialize
initialized initializing initially initiate initiated inject injecting injection inline inode inodes inotify inout input inputs insecure
insensitive insert inserted inserting insertion inserts inside inspect install installation installed installing installs instance instances
instantiated instead instruction instructions instrument insufficient int integer integers integrity intended intent intents interactive
intercept interceptor interface interfaces intermediate internal internally interpret interpretation interpreted interpreter interrupt
interrupted interrupts interval intervals into invalid invalidate inverse invisible invocation invoke invoked invoker invoking involved io
ioctl ip ipc iptables ipv irreversible is isa isn iso isolation issue issued issuer issues issuing it item items iteration iterations
iterator its itself iv january java jdbc job jobs join joining journal journald jpeg jpg js json jsonb july jump junction june junk just jwt
kb keep keepalive keeps kept kerberos kernel key keyboard keyid keypair keys keyserver keyspace keystore keyvalue keyword kill killed
killing kilobytes kind know known knows kv kvs lab label labels lack lacking lacks language languages laravel large larger largest last late
later latest launching law layer layerpath layers layout lazy ldap ldaps ldif lead leader leading leaf leap learn lease leases least leave
leaves leaving left legacy length lengths less let lets letter letters level levels lexize lf lib libc libcontainerd libpq libraries library
libs license lifetime lightweight like likely likes limit limited limiter limits line linebreak lines link linked links linux list listed
listen listener listening listing lists literal literally little live lo load loadable loaded loading loads local locale locales localhost
locally localtime locate location locations lock locked lockfile locking locks log logarithm logattr logged logger logging logical logically login
logins logout logs long longer longest look looked looking looks lookup loop loopback loose lose loses loss lost lot low lower lowercase ls
lseek lsn lstat machine machines made magic main maintain maintenance major make makes making malformed malloc man manage management manager
managers mandatory manifest manifests manipulate manual manually manufacturer many map mapfile mapped mapping mappings maps march mariadb
mark marked marker marks marshal marshaling marshalling mask master match matched matches matching matchlen matchlengths matchoff material
materialize materialized max maximal maximum maxtablelog maxusedspace maxvalue may maybe md mean meaning meaningful meaningless means meant
meanwhile measured mechanism media medium meet meets mem member memberlist members membership memory memoryswap mems menu merge merged merging
message messages met meta metadata method methods metric metrics mfa middle middleware might migrate migrated migrating migration migrations
millisecond milliseconds min minfreespace minimal minimum minio minor minus minute minutes mirror mismatch mismatched mismatching missed
missing mix mixed mkdir mknod mmap mnt mode model models modes modification modifications modified modifier modifiers modify modifying
modprobe module modules moduleversion modulus moment monetary mongo mongodb mongodump mongofiles mongorestore mongos monitor monitored
monitoring monotonic month monthly months more most mount mounted mounting mountpoint mounts move moved moving ms msg mtime mtls mtu much
multi multibyte multipart multiple multiplier multirange multixact multixactid must mutable mutually mux mysql name named nameless names
nameservers namespace namespaces naming nano nanocpus nanos native ndjson near nearest necessary need needed needs negative negotiate
negotiated negotiation neither nested nesting net netgroup netlink netmask netns netrc network networkid networks never new newer newest
newline newlines newly newosproc next nextcloud nextoid nfs nftables nginx nightly nil nine no nobody noclobber node nodeid nodes nofollow
non nonce none nonempty nonexistent nonzero nor normal normalize normally not notation note nothing notice notification notifications notify
nounset november now nowhere np npipe nri nul null nulls num number numberdecimal numbered numbering numberint numberlong numbers numeric
numerical numericdata oauth object objectid objects obsolescent obsolete obtain obtained obtaining occur occurred occurrence occurrences
occurs oci octal octets october odd of off offline offset offsets ofmax oid oids ok okay old older oldest omit omitted omitting on onbuild
once one oneof oneofs ones ongoing online only onto oom op opaque opclass opcode open openbsd opendir opened opening openldap opens
opensearch openssl operand operands operate operating operation operations operator operators oplog ops opt optimal optimization optimize
optimizer option optional optionally options opts optstring or orchestration order ordered ordering ordinal ordinary org orig origin
original orphan orphaned os otel other others otherwise our out output outputs outputting outside over overall overflow overflows overhead
overlap overlapping overlaps overlay overloaded overridden override overrides overriding overrun overview overwrite overwriting overwritten
own owned owner owners ownership owns pack package packaged packages packet packets packs pad padding page pageaddr pager pages pair pairs
pairtypes pairvalues pam panic panicked paragraph parallel parallelism param parameter parameters params parent parentheses parenthesis
parents parity parsable parse parsed parser parsers parsing part partial particular partition partitioned partitioning partitions parts pass
passed passing passphrase passphrases passthrough passwd password passwords past patch path pathname paths pattern patterns pause paused pay
payload pc pcre pdf pdu peer pem pending per percentage perform performance performed performing perhaps period periodic perm permanent
permanently permission permissions permits permitted persistence persistent persisting pfx pg pgdata pgdump pgrp pgsql phase photos php
physical physically pic pick pictures pid pidfile pids pidslimit pin ping pinned pipe pipefail pipeline pipelines pipes pivot pkcs pl place
placed placeholders plain plaintext plan platform platforms please pledge plugin plugins plus png point pointer pointers points policies
policy poll poller polling polymorphic pool pools pop populate populated populating port portability portable portion ports pos position
positional positions positive posix possibilities possible possibly post postfix postgres postgresql postmaster potential power pre precede
preceded precedes preceding precise precision predefined predicate preface preference preferred prefetch prefix prefixed prefixes prelude
premature prepare prepared preparing prepend prerequisite presence present preserve preserving preset presign presigned press prev prevent prevents
previous previously primary prime principal print printable printed printf printing prints prio prior priorities priority private privilege
privileged privileges privs probably probe probing problem problems proc procedural procedure procedures proceed process processed processes
processid processing processor prod produce produced producer production profile profiles profiling prog program programming programs
progress project promised promote prompt proof propagation proper properly properties property protect protected protection protections
proto protobuf protocol proven provide provided provider providers provides providing proxy prune pruning pseudo psql pty public publication
publications publickey publish published pull pulled pulling purging push pushing put putting pwd py python qualified queries query
queryfile querying questions queue queues quickly quiet quietly quit quitting quorum quota quote quoted quotes quoting rabbitmq radix raft
raid rails raise raised ram ran random range ranges rate rather ratio raw rb rbac rc rdb re reach reachable reached reaches reaching read
readable reader readerat readiness reading readlink readonly readpassword reads readwrite ready real really realm realtime reason reasons
reassign rebuild receive received receiver receiving recent recipient recipients recognised recognized recommended reconfigure reconnect
reconnecting record recorded records recover recoverable recovered recovery recreate recurse recursing recursion recursive recursively
redirect redirecting redirection redirections redis redistribute redo reduce reduced redundant ref refer reference referenced references
referencing referential referrers refers reflink reformat refresh refreshed refreshing refs refuse refused refuses refusing regex regexp
region register registered registering registration registry regular reindex reindexed reindexing reinitialize reject rejected rejecting rel
related relation relations relationships relative relay release releases releasing reload relocate relocation remain remainder remaining
remapping remarshal remote removable removal remove removed removes removing rename renamed renames renaming reopen reorder repair repeat
repeatable repeated replace replaced replacement replaces replay replica replicas replicaset replicate replicated replication replied reply
repo report reported reporting reports repositories repository represent representation request requested requests require required
requirement requirements requires reservation reserve reserved reservedspace reset resetting reside resident resides resize resized
resolution resolve resolved resolver resolving resource resources resp respect respond responding response responses rest restart restarted
restarting restic restore restored restores restoring restrict restricted restriction restrictions result resulted resulting results resume
retention retried retries retrieval retrieve retrieved retrieving retry retrying retrymode return returned returning returns reuse rev
reverse reverting revision revocation revoke revoked rewind rewinding rewrite rewriting rfc right rights ring risk rm role rolename roles
roll rollback rolling room root rootcas rootfs rootless rootlesskit rotate rotating rotation round rounded route router routine routing row
rows rpc rsa rsync ruby rule rules run runas runbook runc running runs runtime rwlayer safe safely said salt same sample sampling sandbox
sandboxes sanity satisfy satisfied save saved savepoint savepoints saving saw say says sbin scalar scale scaling scan scanned scanning schedule
scheduled scheduler schedules scheduling schema schemas scheme scope scoped scopes score scram scratch screen script scripts scrypt sctp sdk
seal sealed search searching sec seccomp second secondary seconds secret secrets secs section sections secure security sed see seed seek
seekable seeking seem seems seen segfault segment segmentation segments select selected selecting selection selector self selinux semaphore
semaphores semicolon send sendauth sender senders sending sends sense sensitive sent separate separated separately separations separator
september seq sequence sequences serial serializable serialization serialize serve server servers service serviceid services session
sessions set setenv setgid setgroups setlocale setof sets setsid setsockopt settable setting settings setuid setup seven several sh sha
shall shard shards share shared shares sharing shell shells shift shim shm short shorter should shouldn show shown shows shrink shrouded shut
shutdown shutting side sids sig sighup sigkill sign signal signaled signaling signals signature signatures signed signer significant signin
signing signs sigterm sigusr silent silently similar simple simultaneously since single sink six size sizeof sizes skip skippable skipped
skipping sl slapd slash slashes slave sleep slice slices slot slots small smaller smart smtp snappy snapshot snapshots snapshotter so socket
sockets soft software some somebody someone something somewhere soon sorry sort sorted sorting source sources space spaces span spans sparse
spawn spec special specially specific specification specifications specified specifier specifies specify specifying specs speed speeds split
sql sqlite sqlstate squash src srv ss ssh ssl sso stable stack stacked stacks stage stages staging stale stamp stand standalone standard
standby start started starting startinterval startperiod starts startup stat state statement statementid statements static stating
statistics stats statting status statusrequest stays stderr stdin stdout step steps sticky still stop stopped stopping stops storage store
stored stores storing str strategies strategy stray stream streaming streams strict string strings strip struct structs structure structured
style styles su sub subcommands subdirectories subdirectory subject submodules subnet subordinate subpath subprocess subqueries subquery
subscribe subscript subscription subscriptions subsequent substitute substituting substitution substring subsystem subtree subtype subuid
succeeded succeeds success successful successfully such sudo sudoedit sufficient suffix suffixes suggested suitable summarize summary super
superuser supplemental supplementary supplied supply support supported supports supposed suppress sure survives suspend suspending svg swap
swappiness swarm switch switched switching symbol symbolic symbollen symlink symlinks symmetric sync synchronization synchronize
synchronized synchronizing synchronous syncing synonym syntax sysctl sysctls syslog system systemctl systemd systems sysv tab table tablelog
tablelogmax tables tablespace tablespaces tabs tag tagged tags tail take taken takes tape tar tarball target targetid targets task tasks tbz
tcp te tell temp tempfile template templates templating temporarily temporary ten term terminal terminate terminated terminates terminating
termination terms terse test tested testing tests text tgz than that the their them then there these they things third this those though
thread threaded threads three threshold throttled throttling through thumbnails thumbs tick ties time timed timeline timeout timer times
timeseries timestamp timestamps timezone timing title tl tls tmp tmpdir tmpfs to today together toggle token tokenize tokens tokentypeuri
toml too took tool tools toomanyrequests top topic topology total touch trace traceback tracer traces tracing track tracking tracks
traditional traefik traffic trailer trailers trailing transaction transactions transfer transferred transform transition translate
translated translating transport transporter trap treat treated treating treats tree treeless trees tried tries trigger triggers trim
trouble true truncate truncated truncating truncation trust trusted try trying ts ttrpc tty tuple tuples turn turned turns twice two txt txz
type typed types udp uid ulimit ulimits umask umount un unable unacceptable unaccounted unaffected unallocated uname unary unauthenticated
unauthorized unavailable unbalanced unblock unbuffered uncaught unchanged unclosed uncompress uncompressed undefined under underflow
underlying undo unencrypted unescape unescaped unexpected unexpectedly unexported unfinished unhandled unhealthy unicode unimplemented
uninitialized union uniq unique unit units universal unix unknown unless unlimited unlink unlock unlocked unlogged unmap unmapping unmarshal
unmarshaling unmarshalling unmatched unmount unmounted unmounting unnamed unnecessary unpack unpacked unparsable unpause unpin unprepare
unprivileged unproven unqualified unquote unquoted unreachable unreadable unrecognised unrecognized unregister unsafe unsealed unseekable
unset unsigned unspecified unsuccessful unsupported unterminated until untrusted unusable unused unverifiable unwrap unwritable unzip up
updatable update updated updates updatestatus updating upgrade upgrading upload uploads upon upper uppercase upperdir upstream urgent uri
url urls urn usable usage use used usedualstack usefips useful useless user username userns users userspec userxattr uses using usr usual
usually utc utctime utf utility utmp uuid vacuum vacuuming val valid validate validated validating validation validator validity valkey
value values vanished var variable variables variant varint various vars vector vendor verbatim verbose verbosity verification verified
verifier verifies verify verifying versa version versions vertical very vhost via vice view views violate violated violates virtual virtualip visible
vlan vm volatile volume volumes vxlan wait waited waiting waits wal walking want wanted warn warning warnings was wasn watch watcher watchrequest
way wd we weak web webhook webp websocket week weekday weekly weeks weight weights well went were weren what when whence where whether which
while whitespace who whole whose why wide width wildcard wildcards will window windows wire wish with within without won word wordpress
words work workaround workdir worked worker workers working workload works world would wouldn wrap wrapped wrapper wrappers wrapping
writable write writer writes writing written wrong wrote www xattr xattrs xfs xlog xml xor xtrace xz yaml year years yes yet yield yml you
your yourself zero zeroed zeroes zeros zfs zip zlib zone zones zst zstd auto-detection big-endian built-in checksum-mismatch client-side
comma-separated command-line docker-compose docker-entrypoint dry-run end-of-file end-of-line foreign-key front-end gpg-agent host-key host-mode
in-progress large-object long-running low-level multi-volume no-op non-blocking non-directory non-empty non-existent non-interactive
non-string non-system non-zero on-disk one-byte out-of-memory out-of-order point-in-time pre-existing re-open read-only read-write real-time
run-time self-signed server-side set-returning single-user super-block system-wide time-based two-phase unix-domain up-to-date user-defined vice-versa
user-specified write-ahead write-protected zero-length
albums audio bolt books certs consume contracts customers dark docs emojis exports filestore fonts gallery gitea icon imports indexers invoices lfs
mail mods music notes orders originals previews products receipts scans sites skins spool themes transcodes trash trashbin variants video videos wp`;

export const KNOWN_WORDS: ReadonlySet<string> = new Set(WORDS.trim().split(/\s+/));
