---
# Errors of the operating system and the JVM, which any service can log. The first match wins.
# docs/reference/check-keys.md describes the keys. Run `make generate` after a change.
messages:
  - id: disk_full
    exception: '(?:IO|FileNotFound|FileSystem|Socket)Exception: .*No space left on device'
    lost: writes to disk fail
    refuted_by: disk_space
    regex: No space left on device
    remedy: Free space on the disk
  - id: disk_failed
    exception: '(?:IO|FileNotFound|FileSystem|Socket)Exception: .*Input/output error'
    lost: the disk fails
    remedy: Find the failing disk with `dmesg -T`, and replace it
  - id: disk_read_only
    exception: '(?:IO|FileNotFound|FileSystem|Socket)Exception: .*Read-only file system'
    lost: writes to disk fail
    regex: Read-only file system
    remedy: Repair the file system, which the kernel made read-only after a disk error
  - id: out_of_files
    exception: '(?:IO|FileNotFound|FileSystem|Socket)Exception: .*Too many open files'
    lost: no more files or connections can be opened
    regex: Too many open files
    remedy: Raise the service's open file limit
  - regex: unable to create (?:new )?native thread
    remedy: Raise the service's process limit (ulimit -u, TasksMax)
  - regex: Could not reserve enough space|There is insufficient memory
    remedy: Free memory on the host, or give the service a smaller heap
  - regex: Unrecognized (?:VM )?option|UnsupportedClassVersionError|AbstractMethodError|NoSuchMethodError
    remedy: Use a Java version that supports the service and its options (java -version)
  - regex: 'No suitable JVM|java: (?:No such file|(?:command )?not found)'
    remedy: Install the Java version that the service needs, or set JAVA_HOME
  - id: out_of_memory
    exception: OutOfMemoryError
    lost: work is aborted for lack of memory
    lasting: true    # the thread may have died
    regex: OutOfMemoryError
    remedy: Give the service a larger heap, or find out what filled it
  - id: code_missing
    exception: (?:NoClassDefFound|NoSuchMethod|NoSuchField|AbstractMethod|UnsatisfiedLink|UnsupportedClassVersion)Error
    lost: a part of the service cannot run
    remedy: Check that the service's packages are complete and of one release, and that it was restarted after their upgrade
  - id: program_not_started
    exception: 'IOException: (?:Cannot run program|error=\d)'
    lost: a program that the service needs cannot be started
    remedy: Check that the program which the log names is installed and executable
  - regex: Address already in use|is in use by another process
    remedy: Stop the other program that is using the port (ss -tlnp)
  - regex: Cannot assign requested address|Unable to bind to address
    remedy: The host does not have the configured listen address. Correct the configuration or the DNS entry
  - regex: UnknownHostException|Unresolved address
    remedy: Make the name resolve, or use the address instead
  - regex: Permission denied|AccessDenied|Cannot write to (?:data|snap|log) directory
    remedy: 'Give the service''s user ownership of its files again: it was probably started as another user'
