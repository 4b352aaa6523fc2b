# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Stems of the words that logs may keep. Extend it with tools/add_words.py.

They come from the messages of MidoNet, ZooKeeper, Curator, Cassandra, Tomcat, FRR, Java and the C library. Popular passwords are left out
unless important messages use them.
"""

from __future__ import annotations

# The only words that stay where a password is likely: in comments, and in lines about logging in.
BASIC = """
accept address after again all allow already and another any api are askpass attempt auth authenticate authentication authenticator
authorization authorized bad because been before being bgp block but can cannot caused certificate chain changed client close code command
config configuration configured connect connection could credentials creds defined denied deny dhcp did disabled dns does down drop dropped
during either empty error establish exceeded exception exist expected expired failed failure file find for forbidden forward found from gre
group has have header holds host http https icmp incorrect input interface invalid invoke isp its jaas jump key keystore line link locked
log logged login made main maintenance make match md5 message mismatch missing must name needs neighbor neither new nor not ntp null
occurred old only open output packet passed password peer performing permission permitted plugin port present previously program project
provided provider read reason received refused reject request required response retried returned role rule sasl section see sent service
session set should socket source specified ssh ssl status string successfully sudo tampered tcp tenant terminal that the these this time
timeout tls token too traffic tty tunnel udp unable unauthorized unavailable unexpected unknown unless until uplink upstream url use user
username using valid validate value via vpn vxlan warning was were when while will with without wrapped wrong you
"""

# Further stems for the kernel's log and for the names of functions, from the warnings and errors of Linux 6.1.
KERNEL = """
abandon abba accel aclk acpihid acspci adma advisory affinity ahci allmulti allott almost amba ambiguity amgm ancient anon apertur apic
approv apst arbitration arch arf arithmetic ascq asid aspe aspm assembl assistanc assumption atapi atca atom attention atto autoload autoneg
avail avic awak backref band bank bar battery bcach bdev behav benchmark bigalloc bio bist bitmask bitnr blacklist blit blkbk blkdev blocknr
blocksiz bnxt board bogu bond boost branch breakpoint btre btrf budget buff buflen burn burst bustyp bytenr cabl calibrat calibration capsul
careful carrier cascad celsiu cfmw cgroup chap characteristic chardev charg chassi chip chipset circa clamp clash classification clientid
clocksourc cmdq cmo cmpl cnic cntlid coherenc coherent compensat complianc compliant con cond confidential configf confus conjunction
contiguou continuous convention conventional cool coredump corporation correctabl cpumask credit crto crypt csrow cst cstat ctag ctrl cutoff
cutt cver cylinder daddr datagram dbbuf dcmd deadlin deassert debugf defrag delalloc demux desc designator devcom devfn deviceid devid
devinfo devip devlink devm dhfi diag dimm dinod dipm director dirent disagre disengag diskless displacement divisibl divisor dmafi dmf dock
donation doorbell doub downdelay dquot dram dramatical drbd drbdadm driv dtor dubiou duty ecam eeprom efer eject elasticity emad emask
emulat emulation emulator enclosur enslav errata erratum errcod errorepc erst escalat escalation eswitch ether eval evtq expander fblk
fcloop fco fdir fenc ficaa filp fixm fixup flashnod flat fold forkoff fourth fpga freezer freq freshest fsck fsid gart gbp gearbox gendisk
genet gerror gmii gnss gpio grain granular grat guess guest gut hardreset harm hclk highmem hist holdoff horrib hos hostnqn hotplug hpet
hpsa htre hwcr hwmon hwrm hyper hypercall ibpb ibr iclog icreq ider ifac iformat igmp imag immigrat imminent inaccurat inadequat incapabl
incompat indirection inflight inod inquiry insn instr instrument intent interleav interpreter interruptvector intr invalidation inventiv
ioaccel ioapic ioasid iomap iomem iommu ioremap iounit iova iovec ipmi iref irq irqdomain irt iscsi isolcpu issi itabl ivhd ivr jbod jiffy
jlist journal junk kallsym kasan kbp kcalloc kcsan kdump kfenc kfunc kgdb kick kmalloc kmem kmemleak kmmpd kobject kprob kthread kvack kwq
lan larb launder layoutdriver lba lblock ldev lfenc libcrc limitation linear linecard livepatch lldp logbuf logic lun madt mailbox
maintainer malfunction maliciou manufactur mblock mcdi mcelog mcgctl mchbar mcpu mdio mdt megasa memblk memcpy mempool memremap mfunc mgid
microcod miimon misc misclassify mitigation mkey mmio moderation mom motor mptabl mpwq mqprio mrr msix mtrr multifunction multihit
multiplication multiplier napi nblock near netfn netif nfit nfnetlink nguid nidt nlink noattr nodesiz nohz nonsens notifier notwithstand
nsec ntupl numa nvm nvmet nvram objectid offlin omap onlin onward opmod optic orig osnois overheat overlength overran overrun paact pamu
paragraph parity partner passthrough passthru patient pblk pci pcix pclk pdev pedit percpu perf performant peripheral pernet personality
perst pgtabl phandl phy pin plat plugg pmic pnf policer poweroff ppsjitter pptt prealloc predictor preempt prefetchabl pretimeout prevention
printk priq privhead proc procf prom promisc promiscuity proprietary prot proximity psid pskb pty publication puls pvid pwrdm pwrdwn qcount
qdisc qgroup qset qualification quality quirk raid rail rdev rdidram rdma rdpq reallocat rectify redirection redundancy refclk refill
reflink reformat regeneration regmap regulator rehash reinit rela reliabl reloc relocation remapp representor reprogramm rerout rescal resch
reselect reservation reshap resid resp responsibl responsiv retble retpolin retval revalidat rewrit rhashtabl rhtabl rkey rtr rubbish rxdctl
sactiv salt sata scatter sch scmd scsi scsih sdbfi sect sector seid selftest sendmsg sensor separation september seriou shampo shelf shift
shmem shnum shrink shrinker sideband siena sigbu sigill simplex siphash slav slower smart smarter smic smid smmu spad speculation speed
spoofchk spott spt spuriou sqsiz srat srcu sriov srso srst stability stabiliz stamp starv steer strang strange stress strid stronger stutter
subordinat subsy subvolum sunit superblock surpris suspicious swapfil swidth swim switchdev switchtec swncq synchronisation synchronou synd
syndrom syscall syscon sysf taint takeover tbdc tclan tear teardown tegra tertiary thermal thin timekeep timerlat timesync timing tocblock
toleranc tortur tracef train trampolin transformation trim trimm trustworthy trylock tsar ttag ucod udma unassign unblock unbond uncheck
uncorrect uncorrectabl unequal uneven unidentify unimplement uninit uniqueness unmount unprivileg unprotect unqualify unsolicit unstuck
untest unwinder unwritten updelay uphy usecas usercopy vaddr vcpu vdevic vdisk vdso verbosity vfdi vger vhca vhcr virtchnl virtualization
vmalloc vmc vmlinux vmsa vpci vsec wak wakealarm wast wild win wobb workspac writeback wwid xffffffff xfrm xgic xilinx xmit yuck
"""

# The stems that stay in ordinary log lines.
WORDS = """
abbreviat ability abl abnormal abort about abov abrupt absenc absens absent absolut abstract absurd accept acceptabl acceptor access
accessibl accessor accidental accommodat accompany accord according account accumulat accurat ace acess achiev ack ackepoch acknowledg
acknowledgement acl acpi acquir across act action actionabl activ activat active activity actor actual adapt adapter add addition additional
additiv addpath addr addrconf address adequat adj adjacent adjust adjustment admin administration administrativ administrative administrator
adv advanc advers adverse advertis advertisement advis aead aes affect affin afi after again against age agent aggregat aggregateabl
aggregation aggregator aggressiv agre agreement ahead aia ajp alarm alert alg algo algorithm alia alias align alignment aliv all alleviat
alloc allocat allocation allocator allow allowabl along alphabetical alphanumeric alpn already also alter alternat alternativ alternative
although alway ambiguou among amount analysi analyz analyzer ancestor anchor ancillary and ani ann annotat annotation announc announcement
anonymou anonymous another ansibl answer anti anticompact anticompaction any anymor anyth anytim anyway apach api app apparmor appctl appear
append appender applet applicabl application apply appropriat approximat approximate apr apt arbitrari arbitrary arbitrat architectur archiv
archiver are area aren arg argc argument aris arity arm around arp arptabl array arrcu arriv arrival artificial asc ascend ascii ask askpass
asn aspath aspect assassinat assert assertion assign assignabl assignment associat association assum async asynchronou asynchronous
atachment atomic atomical atomicity attach attack attempt attr attribut attributesnot aucun audit auditlog aufruf augment augmentation
ausearch auth authenticaiton authenticat authentication authenticator author authority authoriz authorization authz auto autocompaction
autocomplet autodetect automatic automatical autonomou auxiliary availability availabl averag avert avg avoid await awar away awk babel back
backend background backlog backoff backpressur backslash backtrac backtrack backup backward bad bag bail balanc balancer ballot bandwidth
banner barrier bas bash basic batch batchlog bcast beam bean beaten becam becaus becom been befor began begin beginn beginning behalf
behavior behaviour behind being believ belong below belt berechtigung best bestaat bestand bestpath beta better between beyond bfd bfdprof
bgp bgpd bias bidirection bidirectional big bigger bigint bilateral bin binary bind binder binding binlog bit bitmap blackhol blank blob
block blockhol bloom bmp bnc body bool boolean boostrap boot bootstrap bootstrapp border bos bot both bottom bound boundary bount box bpdu
bpi brac bracket brak brctl breach break breaker bridg bring broadcast broken broker browser brut bsci bsd bsm bti bucket buf bufdst buffer
bufferend bufsrc bug build builder built builtin bulk bum bundl bus business busy busybox but bye bypass byt bytebuf bytebuffer bytecod cach
cacheabl calback calculat calculation call callback caller cam camerfirma can cancel cancell cancellation candidat cannot canonical
canonicaliz cant cap capability capabilty capabl capacity captur capwap car card cardinality carry cartesian cas cassandra casssandra cast
cat catalina category caught caus causation caution cdc cds ceas ceil cell cen center central cert certain certificat certification certpath
certstor cfs cgi cglib chain challeng chanc chang channel char character charset chdir check checker checkpoint checksum chef chflag chg
child childless children chines chmod choic choos chop chos chosen chown chronicl chronyc chroot chunghwa chunk churn cidr cipher cipherspec
ciphersuit ciphertext circuit circular cisco claim class classdesc classfil classify classless classloader classpath claus clazz clean
cleaner cleann cleanup clear clearn cli click client clobber clock clon clos closefrom closest closur cloud clsm cluster cmd cmdlin cms cnx
cnxn coalesc cod codec coefficient coerc cold collat collation collect collection collector collid collision colon color column columnfami
com combin combination combiner comm comma command commenc comment commit commitlog committ common communicat communication communit
community comp compact compaction compactor compar comparabl comparator comparison compatibility compatibl compil compilation compiler
complaint complet complete completion complex component compos composit compress compression compressor compromis comput computation concat
concatenat concatenation concept concurrency concurrent condition conditional conf confd confederation config configfil configur configurabl
configuration confin confirm confirmation conflict conform conn connect connection connectivity connector connession connexion conntrack
consequenc consequential consider consist consistency consistent consol consolidat constant constraint construct construction constructor
consum consumer contact contain container contend content contention context continu continuation contract contrary contributor control
controll controller controlplan converg convergenc conversion convert converter convertibl conveyor convict conviction cooki cooky
cooperativ coordinat coordination coordinator copy copyright cor correct correctness correspod correspond corrupt corruption cosin cost
could couldn count counter cover coverag cpu cputim cql cqlsh crack crash crashlog crc creat creation cred credential crefresh criteria
criterion critical crl crldp cron cross crypto cryptographic csi csrf csum csv ctl ctor cumulativ cur curl current cursor curv custom
customer customiz cversion cvv cwd cycl cyclic daemon daemoniz dai damag damp dampen dangerou dangl das dash dat data databas datacenter
datadir datapath dataplan dataset datastor datatre datei datestr day dbid dcassandra dcs ddl ddm deactivat deactivation dead deadlock
deallocat deallocator debouncer debug debugg decap decay deceptiv decid decimal declar declaration decod decommission decompress
decompression deconfigur decorat decreas decrement decrypt decryption dedicat deep default defer deferr deferral defin definit definition
deflat deflater defunct degrad degradation degre del deladdr delay delayopen delegat delet deletion delimit delimiter deliver deliverabl
delivery dellink delta demand denegado denormaliz deny denylist dep depend dependenc dependency dependent deplet depletion deploy deployer
deployment deprecat depth der deref deregister deriv derivation descend descendant describ description descriptor deserializ deserializabl
deserialization design designat desir desirabl despit dest destination destroy destruction destructor detach detail detect detection
detector determin determination deterministic dev devel develop developer development developmental deviat deviation devic dfa dhcp dhe
diagnosi diagnostic dictionary did didn die diff differ differenc different differentiat digest digester digit dimension dir direct
direction directiv directorio directory dirty disabl disallow disambiguat disappear disassociat discard disclaim disclaimer disclos
disconnect disconnection discontinuity discover discovery discriminator disjoint disk dispatch dispatcher display dispos disruptor
disseminat distanc distinct distinguish distinguisher distribut distribution distrust divid dlci dlinfo dlist dlopen dmesg dmh dnat dns doa
doc docker docstr document documentation doe doesn doing domain don dont dormant dosattrib dossier dot dotfil dott doubl down downgrad
downlink download downloadabl downsampl downstream dpctl dpdk dpkg draft drain driven driver drop dropp droppabl dsa dscp dse dst dsun dtd
dtl dto dual due dump dumpheap dup duplex duplicat dur duration dy dynamic dynamical each ead ear earlier easi ebadf ebgp ebtabl ecdh echo
ecmp ecommunity edac edeadlk edg edit eee eeeee effect effectiv effective effectiveness egp egress eigrp either ejb elaps elastic election
element eligibl els embedd emergency emit emitt empt empty enabl enablecach enc encap encapsulat encapsulation encipherment enclos encod
encoding encontrada encounter encrypt encryption encyption end endian endpoint enforc engag engin enh enhanc enoent enomem enough enqueu
ensembl ensur enter entir entity entropy entrust entry enum enumerabl enumerat enumeration env envelop environment envvar enxio eof eor eos
ephemeral epoch epoll equal equality equivalent eras err erreichbar erreur errno erro error erver escap esi esistent especial esr essag
essential est estab establish establishment estal estimat estimation etc ethernet ethertyp ethtag ethtool eti etim evaluat evaluation even
event every everybody everyth evi evict eviction evpn exact examin exampl exce exceed except exception exceptional excess excessiv exchang
exclud exclusion exclusiv exclusive excpect exec execut executabl execution executor exemplary exhaust exist existant existenc existent exit
exitt exp expand expansion expect expectation experienc experimental expir expiration expiry explicit explict exponent export expos
expression ext extcommunity extend extensibl extension extent exterior external externalizabl extlognam extra extract extractedfrom
extraction extraneou extreme ezport facad facility factor factory fail failover failur fak fall fallback fals fami fan far fashion fast
fastbin faster fatal fault faulty favor fchflag fcntl fds featur feed fehler fetch few fewer ffdh fib fichier field fifo figur fil filenam
fileset filesystem fill filter fin final finaliz finalization finalizer find fingerprint finish finit fionread fip fir firewall firewalld
firmwar first fit fix flag flagg flap flapp fld fle flex flf flight float flood floor floppy flow flowspec flush fnam folder follow follower
followerinfo font footer for forbidden forc forced forceful forcib forg forget forgett forgot forgotten fork form format formatt former
forth forward found foundation four fql fraction frag fragment fragmentation fram framework fre free freez french frequency frequent fresh
from fromvpn front frozen frr fsm fsync ful fulfill full func function functional functionality further futex futher futur fwd fwmark gain
gap garbag garp gateway gather gaug gav gawk gcm gconv gefunden gen general generaliz generat generation generator generic german get getcwd
getenforc getent getgrouplist getpid getpwent getsocknam gett getter gettimeofday gettracemask gevonden geweigerd giv given glibc glob
global gmail gmon gnu goaway goe going gon good gossip gossiper got goto gotten grab grabb grac graceful grammar grant granularity graph
gratuitou gre greater grep group growth grp gssapi gtty guarante guard guardrail guava guic guid gwip gzip had half halt hand handl handler
handoff handshak hang hangup hanshak happen haproxy hard harden hardlink hardwar harmless has hash hashtabl hasn hav hdr head header heal
health healthmonitor healthy heap hear heard heartbeat heat heavi held help helper henc her hex hexadecimal hextet hhhhhh hibernat hid
hidden hidepid hierarchical hierarchy high higher highest hint his histogram historic history hit hkdf hocon hog hol hold holddown holder
holdtim hom homogeneou hook hop hopcount host hostnam hostport hot hour how however hpack hrr htb html http huffman hug human hundredth hung
hyphen iana ibgp icmp idea ideal idempotent identical identification identifier identify identity idl idp idr ids idx iee ietf ifconfig iff
ifindex ifnam ifunc ignor igp illegal imcp immediat immediate immutabl imp impact impl implement implementation implicit import importer
impossibl imprecis improper improv inaccessibl inactiv inappropriat inbound inc incidental includ includer inclusion incom incompatibl
incomplet inconsistency inconsistent incorect incorrect incorrent increas increat increment incremental indefinit indent independent index
indexabl indexer indicat indication indicator indirect individual ineffectiv inefficiency inend inequality inet inexact infer inferr infinit
inflater info inform information informational ing ingor ingress inherent inherit inheritanc inhibit inidication init initcond initial
initialis initialisation initializ initialization initializer initiat initiation initiator inject injectabl injection injector inlin inner
inotify inptr input inq insecur insert insertion insid insight insist inspect inspectheap inspection instability install installation
installator instanc instanceof instant instantiat instantiation instead instruction instrumentation insufficent insufficient int intact
integer integrity intend intensiv intentional inter interact interactiv intercept interest interfac interior intermediat internal internet
internod interpret interpretation interrupt interruption intersect intersection interval intervention intf into intra intrinsic introduc
introspect introuvabl inus invalid invalidat invalidator inventory invers investigat invocabl invocation invok invoker invokespecial involv
ioctl iprul ipsec ipset iptabl ipv irrelevant ishiguro isi isn iso issu issuer ist italian item iterabl iterat iteration iterator its itself
jaa japanes jar jarfil jaspic java javax jaxp jaxrpc jce jcmd jdbc jdk jdwp jemalloc jersey jethanandani jetty jfr jhaa jimag jlin jmx jna
jndi jni jnr job join jorgen journalctl journald jre json jsp jss jump just jut jvm jvmci jvmflag katalogu kdc keep keepaliv keeper keld
kept kerbero kern kernel key keychain keymanager keypair keysiz keyspac keyston keystor keyur keyword kibibyt kickstart kill killer kilobyt
kind klass kmod know knowledg known korean kubernet kunihiro label labelid labelpool lack lacp lagg lambda lang languag larg largebin larger
largest last lat latch latency later lateral latest latter launch lax layer layout lazy lcb lcommunity lcs ldap ldc ldh ldp lead leader
leadership leaf leak learn learner learnt leas least leaston leav ledger left leftover legacy legal len length less lesser let lett letter
level lexographical liability liabl lib libc libconfd libfrr libjava libkmod library libsysrepo libvirt libyang licens lif lifecycl lifetim
lijfd lik like lim limit limiter lin linearizability linearizabl linger link linkag linker linklocal linux list listen listener listern
literal littl liv liveness lldptlv llgr lnh lni lnstat load loader loc local localhost localpref locat location locator lock lockup log
logback logfil logg logger logical logicalclock login logout lol lonesoul long longer longest longjmp look lookahead lookup loop loopback
loos los loss lost lot low lower lowercas lowest lpr lsmod lsof lsp lwt lxc mac macaddr machin macip mad magnitud mail main maintain
maintenanc major majority mak malform mallinfo malloc manag management manager mandatory manifest manipulation manner manual many map mapp
mapper mapping mark marker markup marshall martian mask master match matcher material materializ math matter mawk max maxbuffer maxdev
maximum maxm maxpathlen maxpfx maxpfxexce may mayb mbean mbp mcast mcount mean meaningless meant measur measurement mebibyt mechanism med
media medium meet megabit megaflow mem member membership memlock memory memtabl mention merchantability merg merkl mesg mesh messag
messenger met metadata metatdata meter method metric mgmt mib micro microsecond microsystem middl midnight midokura midolman midonet
midonetclient midonetrc midpoint might migrat migration millisecond mim min mind minimal minimum minion minor minu minut mirror misalign
miscellaneou misconfiguration misformatt mismatch misplac miss mix mjethanandani mkdir mlag mlockall mmap mmapp mmm mmmm mock mod model
modern modifiabl modification modifier modify modinfo modprob modul moduledir modulu moment monitor monotonic monotonicity monstartup month
montor mor most motd mount mov movement mpath mpl mrout mrt msec msg mss mtl mtu much multi multibinder multibyt multicast multicolumn
multihop multipart multipath multipl multiplex multipoint multiprotocol must mutabl mutat mutation mutex mutual myid myself mysql nack nam
namespac nanosecond nascent nat nativ naw ncat ndzh neccesary neccessary necessary need negat negation negativ negative negato negligenc
negotiabl negotiat negotiation nei neigh neighbor neighbour neighor neither nelink nest net netcat netconf netdev netdevic netlink netmask
netn netrc netstat netty network neutral neutron never new newaddr newbest newer newest newleader newlin newlink next nexthop nexthopo nfs
nft nhg nhgnam nhrp nht nhtyp nic nicht nie niet nio nlri nmda nnn nobody nocheck nod nodegraph nodepath nodetool nofil nohup nom nomatch
nominal non nonblock nonc nonetheless nonexist nonexistant nonexistent nonzero noon nopeer nor normal normaliz northbound not notation
notfound noth notic notification notify notproduct nova now nowrap nproc nsdb nsenter nsf nsid nstat ntpctl ntpdc ntpq ntpstat nul null
nullabl num number numeric numerical nve nyi oam obj object obscur observ observabl observer observerinfo obsolescenc obsolet obtain
occasion occur occuranc occurr occurrenc ocsp octet odd oder ofctl off offer offload offset often oid okay old older oldest omit omitt onc
one ongo only onstartup onto oop opaqu opcod opdracht open openat openfabric openrc openssl openstacksdk openvswitch oper operat operation
operational operator operazion opposit ops optimal optimis optimiz optimization option optional optionality optlen orden order ordering
ordinal ordinary orf org origin original originat originator orphan ospf otc other otherwis ouptut our ourselv out outbound outcom outdat
outer outermost outgo outnam output outq outsid outstand ovd ovdsb over overall overflow overhead overlap overlapp overlay overload overrid
overridden oversiz overwrit overwritten ovs ovsdb own owner ownership pack packag packet pad padd pag pager pair panic par parallel param
parameter parameteriz paren parent parenthes parenthesi park pars parsabl parseabl parser part partial participant participat participation
particualr particular partion partition partitioner pas pass passiv passphras password past patch path pathnam pathspac pattern paus paxo
payload pbm pbr pbrim pcount peek peer peergroup peerhash pem penalty pend per perceiv percent percentag percentil perfctr perfdata perform
performanc perfrom perhap period periodic perl perm permanent permesso permis permiso permissibl permission permit permitt permutation
persist persistabl persistenc persistent person personalization pfrc pfx pfxlist pgnam pgrep phas physical pick pid pidof piec ping pip
pipelin pkc pkix pkt plac plain plaintext plan plann platform playback pleas plen pliku plu pluggability pluggabl plugin plural pmsi pnam
pnt poing point pointer pointless pojo polecenia policy polish poll poller polymorphic polynomial pong pool pop populat port portion
portugues pos position positional positiv posix possession possib possibility possibl post posting postpon potential power ppid prd pre
preallocat preced precis precise precision precomput precondition predat predecessor predicat predict pref prefac prefer preferabl preferenc
preferr prefetch prefix prefixlen prefixlist preflight preload premaster prematur prepar preparation prepend preprocess presenc present
preserv press pressur prevent preview previou previous previousmessag prewarm prf prim primari primary primitiv principal print printabl
printf prio prior priority priv privat privileg prk proactiv prob probab probability probabl problem problematic proce procedur proceed
process processor procurement produc producer product production profil profiler profit prog program programm progress prohibit project
promis promiscuou promot prop propagat propagation proper property propogation proportion propos proposal proppatch protect protection proto
protobuf protocol prototyp provid provider provision proxy prun pseudo psk pss pta pthread public publickey publish pull pulldown puppet
purg purpos pursuant push pushback put putt python pzxid qos quad quagga qualifier qualify quallify quarantin query queryabl question queu
quick quicker quiesc quit quorum quot quota rac rack radio rais ram ran random rang rar rat rather ratio raw rcmd rcu rcv rcvbuff rcvd rdmsr
reach reachability reachabl reacquir reactivat reactor read readabl reader readiness readlink readon ready real realm reason reasonabl
reassembler reassign reassociat reauthenticat reauthentication rebias rebind reboot rebootstrap rebufferer rebuild rebuilt rec recalculat
receipt receiv receiver recent recevy reciev recip recirc reclaim recognis recogniz recommend recompil reconciliation reconfig reconfigur
reconfiguration reconnect reconnection reconsider record recorder recover recoverabl recovery recreat recreation recurs recursion recursiv
recursive recv recycl recyclabl recycler red redefin redirect redirector redist redistribut redistribution redo reduc reduction redundant
reentranc ref refcnt refcount refer referenc referential referr refin refinement reflect reflection reflective reflector refresh refus reg
regardless regex regexp region register registerrpc registration registry regular rehusada reimplement reinsert reinstall reject rejection
rejoin rejoinabl relat relation relationship relativ relax relay releas relevant reliab reload reloadabl relocat rely remain remainder remap
remark remedy remember remot remote remov removabl removal removenod renam renegotiat renegotiation renew renewal reopen reorder rep repair
repeat repeated repetition replac replacement replay replica replicat replication reply report reporter repository represent representabl
representation representativ reproduc req request requestabl requir requirement requst rerunn resampl rescan reschedul rese resend reserv
reservabl reset resett resiz resolution resolv resolvabl resolver resourc respond responder respons responsibility rest restart restor
restoration restrict restriction restrictiv resubmitt result resum resumabl resumption resurrection resync ret retain retention rethrow
rethrown retir retransmission retransmit retriev retry return reus reusabl revalidation revers revert review revision revocation revok
rewrot rfapi rfc rfd rfg rfp rfs rhn rib rid rifiutata right ring rip ripng risk rmac rmap rmdir rmi robin rol roll rollback roo room root
rotat rotation round rout routeadv routemap router routerefresh routerid row rpc rpki rpm rsa rseq rsp rtgwg rtlist rtm rtnetlink rtt ruby
rul ruleset run runn runnabl runt runtim ruok russian rwtexb saf safe safepoint safi sai said sam sametim sampl sampler san sandbox sanity
sarl sasi sasl satisfiabl satisfy sav saw say scal scala scalar scan scann scanner scenario schama schedul scheduler schem schema schemanot
scop scor screen script scriptdir scrub scrubb scsv seal search sec second secondary secret section secur securerandom security sed see seed
seek seem seeming seen seg segment segmentation select selectabl selection selectionkey selectiv selective selector self semantic semaphor
sen send sender sendfil sens sensitiv sent separat separater separator seq seqnum sequenc sequential serial serializ serializabl
serialization serializer serious serv server serverconfig servic servlet servnam session sessioncach sessionid sessionless sestatu set
setgroup setlogin setregid setreuid setsid sett setter setting settl settracemask setup sever several sha shad shall shar shard shell short
shorten shorter shortest shoud should shouldn show shown shut shutdown shutt sid sig sigar sigchld sighup sign signal signall signatur
signer significant sigqueu sigreturn sigterm silenc silent similar similarity simonsen simp simpl simplify simport simulat simulation
simultaneous sinc singl singleton sit situation six siz sizeof skb skew skip skipp skt slab slabel slash sleep slic slot slow small smallbin
smaller smallint snap snappy snapshot snapshott snat snexthop sni snitch snmp snpa soap sock socket socketchannel sockopt sockunion soft
softwar solinger solo som somehow someth somewher soo soon sorry sort sourc spac span spanish spann spars spawn spe speaker spec special
specializ specif specific specification specifier specifiy specify speculat speculativ specy spent spf spi spinn splic split splitt spoof
spool spread sql squar squeez src srd srgb srt srv ssh ssid ssl sso sstabl sstablescrub sstablewriter stabl stack stackmap stacktrac stag
stal stalepath stall standalon standard stap stapl start startup starvation stat stateful stateless statement static statical statistic
statu stay stc stderr stdin stdio stdout stemmer step still stm stop stopp stor storag str strategy stream strength strict string stringify
strip stripp strong struct structur structural stty stub stuck styl styp sub subclass subcod subdirectory subgroup subject submission submit
submitt submod submodul subnet subnetwork subprim subprocess subscrib subscriber subscript subscription subsecond subset substitut
substitution substraction subsystem subtlv subtract subtraction subtre subtyp succe succeed success successful successiv such sudo sudoer
suffer sufficient suffix suggest suit suitabl summariz summarization summary sun super superclass supersed superset supertyp superuser
supervisor supp supplier supply support supporter suppos suppress suppression sur survey suspect suspend suspiciou svi swap swapp sweep
switch switchback symbol symbolic symlink syn sync synchroniz synchronization synchronous syncprocessor syntax synthesiz synthetic sysctl
syslog syslogd sysrepo system systemctl systemd tabl tac tag tagg tail tak taken takiego talk tamper tap target task tcach tcp tcpdump tea
technology ted tell telnet temp temperatur templat temporari temporary ten tenant tenur term terminal terminat termination test text textual
tgt tha than that the their them themselv then theory ther therefor thereof thes they thi thing think third thos though thousand thre thread
threadmaster threshold threw thrift throttl throttler through throw throwabl thrown thu thus tick ticket tidier tier till tim time
timedatectl timeout timer timestamp timetick timetolearn timeuuid tiny tinyint tip titl tkill tld tls tlv tmp tmpdir toc todo toegang
together toggl token tokeniz told tolerat tombston tomcat too took tool top topic topological topology torn tort total touch tovpn toward
tpa trac traceback tracepath tracer tracerout track trackabl tracker traffic trail trailer transaction transactional transcod transcript
transfer transferr transform transformer transient transit transition transitiv translat translation translator transmission transmit
transmitt transparent transport trap trapp trash travers traversal tre treat treatment tri trigger trip tripl trivial troubl troubleshoot
trovato tru trunc truncat truncation trunk trust trustmanager truststor try tsa ttl tty tunnel tuntap tupl turn twc twic two txn txnlog txt
typ typedef typewriter typical ucast uda udat udf udp udt uid ulimit ultimate umask unabl unacceptabl unaffect unalign unallocat unam
unanswer unary unauthoriz unavailabl unawar unbalanc unbind unbound uncaught unchang unclean uncommit uncommitt uncompress unconditional
unconfig unconfigur unconfigurabl uncontend undecid undefin undeliver undeploy under underflow underlay underly underneath underscor
undersiz understand understood undesirabl undo unenabl unenclos unencrypt unescap unexpect unexpected unfeasibl unfilter unfinish unflush
unhandl uni unicast unicod unification uniform unimport unindex uninitializ uninstall unintend union uniqu unique unit unix unknow unknown
unkown unless unlimit unlink unload unlock unlogg unmap unmappabl unmask unmatch unmergeabl unnam unnecessary unneed unnegotiat unorder
unparseabl unplugg unpredictability unpredictabl unqalify unquot unreachabl unread unreadabl unreasonabl unreceiv unrecognis unrecogniz
unrecognizabl unrecoverabl unref unregister unregistration unrelat unreliabl unrepair unreplicat unreport unrequest unreserv unresolv
unresponsiv unsaf unscal unschedul unset unshar unsign unsort unspecify unstabl unsubscrib unsuccessful unsupport unsuppress unsur
unterminat unthrottl until untouch untrack untrust unus unusabl unusual unwill unwind unwrap unwrapp unwritabl unzip upcall updat updater
upgrad upgradesstabl uplink upload upon upper uppercas upsampl upstart upstream uptim uptodat urgent uri url usabl usag use used useful user
userinfo usernam userspac using uso usual utc utf util utilisation utility utilization uucp uuid val valid validat validation validator
validity valu valv var varchar variability variabl variant variation varint variou varnam vary vector vehicul vendor verb verbos
verification verifier verify versa version verwendung very verzeichni veth via vic victim view viewvrfnam violat violation vip virtual
visibl visit visitation vital vlan vmid vnaddr vnc vni vnod void volatil volum vorgang vot voter vpl vpn vport vpp vrf vrfnam vsctl vta vtep
vtpm vty vtysh vulnerabl vxgw vxlan wait wakeup walk walker wall wallclock walltim want war warm warn warning warranty was wasn wat watch
watchdog watcher watermark way wcb wdog weak web websocket week weigh weight well went wer wget what when wher wherea whether which whil
whilst whit whitelist whitespac who whol whos why wid widen width wil wildcard will window wir wis wish with withdraw withdrawal withdrawn
within without wlen won word work workaround worker workflow workload workqueu would wrap wrapp wrapper writ writabl writeabl writer writev
written wrmsr wrong wrot wrt wsdl xdh xenix xfs xid xlog xml xof xpath xrun xsl xss xtabl xxx yaml yang year yes yet yield yin you young
your yum yyyy zapi zclient zebra zero zielrechner zip zlib zmq znaleziono znod zon zoo zookeeper zoom zserv zstd zum zxid
"""
