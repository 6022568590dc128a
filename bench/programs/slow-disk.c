// This library gives a process one slow disk, through LD_PRELOAD. It needs Linux and glibc 2.34 or newer.
//
// Reads and syncs wait in one queue. The wait is native, because a sleep in Java would free a virtual thread's carrier,
// which a real disk does not. The real page cache decides which reads wait, so a process that asks the kernel what is
// cached gets an answer that fits the model. Writes and memory maps are not slowed.
//
// SLOW_DISK_STATE names the file that holds `struct state`. SLOW_DISK_PATHS is a glob of the files with slow reads.
// If it is empty, reads make no additional system call.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <limits.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>

enum { BLOCK_BYTES = 256 * 1024, PAGE_BYTES_MIN = 4096, BLOCK_NANOS = 5000000, SECOND_NANOS = 1000000000 };

// SlowDisk.java sets the first field and reads the others.
static struct state {
    _Atomic int64_t sync_nanos;
    _Atomic int64_t syncs;
    _Atomic int64_t read_bytes;
} *state;

static const char *slow_paths;
static _Atomic int64_t idle_at_nanos;

static void require(bool holds, const char *what) {
    if (!holds) {
        perror(what);
        abort();
    }
}

__attribute__((constructor)) static void open_state(void) {
    const char *path = getenv("SLOW_DISK_STATE");
    slow_paths = getenv("SLOW_DISK_PATHS");
    require(path != NULL && slow_paths != NULL, "slow-disk: SLOW_DISK_STATE or SLOW_DISK_PATHS is missing");
    int file = open(path, O_RDWR);
    require(file >= 0, path);
    state = mmap(NULL, sizeof *state, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
    require(state != MAP_FAILED, path);
    close(file);
}

// Waits for all earlier requests, and then for `nanos`.
static void occupy_disk(int64_t nanos) {
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    int64_t now = time.tv_sec * SECOND_NANOS + time.tv_nsec;
    int64_t idle = idle_at_nanos;
    int64_t end;
    do {
        end = (idle > now ? idle : now) + nanos;
    } while (!atomic_compare_exchange_weak(&idle_at_nanos, &idle, end));
    time = (struct timespec){.tv_sec = end / SECOND_NANOS, .tv_nsec = end % SECOND_NANOS};
    while (clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &time, NULL) == EINTR) {
    }
}

static bool is_slow(int file) {
    char link[32];
    char path[PATH_MAX] = "";
    snprintf(link, sizeof link, "/proc/self/fd/%d", file);
    return readlink(link, path, sizeof path - 1) > 0 && fnmatch(slow_paths, path, 0) == 0;
}

// The range must lie within one block.
static bool is_cached(int file, off_t from, off_t to) {
    from -= from % getpagesize();
    size_t bytes = (size_t)(to - from);
    unsigned char resident[BLOCK_BYTES / PAGE_BYTES_MIN];
    memset(resident, 1, sizeof resident);
    void *pages = mmap(NULL, bytes, PROT_READ, MAP_SHARED, file, from);
    require(pages != MAP_FAILED && mincore(pages, bytes, resident) == 0, "slow-disk: mincore");
    munmap(pages, bytes);
    return memchr(resident, 0, sizeof resident) == NULL;
}

// Brings the blocks of a range into the page cache. Returns false if that takes a wait which the caller forbids.
static bool load(int file, off_t from, size_t bytes, bool may_wait) {
    static char discarded[BLOCK_BYTES];
    struct stat status;
    if (from < 0 || *slow_paths == 0 || !is_slow(file) || fstat(file, &status) != 0) {
        return true;
    }
    // The kernel's read-ahead would load blocks for free.
    posix_fadvise(file, 0, 0, POSIX_FADV_RANDOM);
    off_t end = from + (off_t)bytes < status.st_size ? from + (off_t)bytes : status.st_size;
    while (from < end) {
        off_t block = from - from % BLOCK_BYTES;
        off_t next = block + BLOCK_BYTES;
        if (!is_cached(file, from, next < end ? next : end)) {
            if (!may_wait) {
                return false;
            }
            occupy_disk(BLOCK_NANOS);
            long loaded = syscall(SYS_pread64, file, discarded, sizeof discarded, block);
            state->read_bytes += loaded > 0 ? loaded : 0;
        }
        from = next;
    }
    return true;
}

ssize_t pread64(int file, void *into, size_t bytes, off64_t from) {
    load(file, from, bytes, true);
    return syscall(SYS_pread64, file, into, bytes, from);
}

ssize_t preadv2(int file, const struct iovec *parts, int count, off_t from, int flags) {
    size_t bytes = 0;
    for (int i = 0; i < count; i++) {
        bytes += parts[i].iov_len;
    }
    if (!load(file, from, bytes, (flags & RWF_NOWAIT) == 0)) {
        errno = EAGAIN;
        return -1;
    }
    return syscall(SYS_preadv2, file, parts, count, from, 0L, flags);
}

ssize_t sendfile64(int target, int file, off64_t *from, size_t bytes) {
    load(file, from != NULL ? *from : lseek(file, 0, SEEK_CUR), bytes, true);
    return syscall(SYS_sendfile, target, file, from, bytes);
}

ssize_t sendfile(int target, int file, off_t *from, size_t bytes) { return sendfile64(target, file, from, bytes); }

static int slow_sync(long call, int file) {
    int64_t nanos = state->sync_nanos;
    state->syncs++;
    if (nanos > 0) {
        occupy_disk(nanos);
    }
    return (int)syscall(call, file);
}

int fsync(int file) { return slow_sync(SYS_fsync, file); }

int fdatasync(int file) { return slow_sync(SYS_fdatasync, file); }

int syncfs(int file) { return slow_sync(SYS_syncfs, file); }

// Java's foreign calls look their functions up in the C library itself, which would pass this library by.
void *dlsym(void *restrict library, const char *restrict name) {
    void *(*real)(void *, const char *) = dlvsym(RTLD_NEXT, "dlsym", "GLIBC_2.34");
    require(real != NULL, "slow-disk: needs glibc 2.34");
    bool is_wrapped = fnmatch("@(pread64|preadv2|sendfile?(64)|f?(data)sync|syncfs)", name, FNM_EXTMATCH) == 0;
    return real(is_wrapped ? RTLD_DEFAULT : library, name);
}
