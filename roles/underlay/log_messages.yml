---
# Errors of the operating system and the JVM, which any service can log. The first match wins.
# docs/add-a-check.md describes the keys. Run `make generate` after a change.
messages:
  - regex: No space left on device
    remedy: Free space on the disk
  - regex: Read-only file system
    remedy: Repair the file system, which the kernel made read-only after a disk error
  - regex: Too many open files
    remedy: Raise the service's open file limit
  - regex: unable to create (?:new )?native thread
    remedy: Raise the service's process limit (ulimit -u, TasksMax)
  - regex: Could not reserve enough space|There is insufficient memory
    remedy: Free memory on the host, or give the service a smaller heap
  - regex: Unrecognized (?:VM )?option|UnsupportedClassVersionError|AbstractMethodError|NoSuchMethodError
    remedy: Use a Java version that supports the service and its options (java -version)
  - regex: 'No suitable JVM|java: (?:No such file|(?:command )?not found)'
    remedy: Install the Java version that the service needs, or set JAVA_HOME
  - regex: OutOfMemoryError
    remedy: Give the service a larger heap, or find out what filled it
  - regex: Address already in use|is in use by another process
    remedy: Stop the other program that is using the port (ss -tlnp)
  - regex: Cannot assign requested address|Unable to bind to address
    remedy: The host does not have the configured listen address. Correct the configuration or the DNS entry
  - regex: UnknownHostException|Unresolved address
    remedy: Make the name resolve, or use the address instead
  - regex: Permission denied|AccessDenied|Cannot write to (?:data|snap|log) directory
    remedy: 'Give the service''s user ownership of its files again: it was probably started as another user'
