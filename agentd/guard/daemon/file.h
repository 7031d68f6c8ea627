/* SPDX-License-Identifier: Apache-2.0
 * Small files, folders and the log, all without the heap. */
#ifndef DOMUS_GUARDD_FILE_H
#define DOMUS_GUARDD_FILE_H

struct file_text {
	char text[2048];
};

/* Both texts are cut to fit, and live until the end of the caller's expression. */
#define FMT(...)   (file_format(__VA_ARGS__).text)
#define READ(path) (file_read(path).text)
struct file_text file_format(const char *fmt, ...) __attribute__((format(printf, 1, 2)));
struct file_text file_read(const char *path); /* without the last newline; "" on failure */
bool file_write(const char *path, const char *text);

/*
 * Call @fn for each name in a folder, or each word in a file. True if all calls were, and all could be
 * read. A path that does not exist counts as empty.
 */
typedef bool file_each_fn(void *ctx, const char *item);
bool file_each_name(const char *path, file_each_fn *fn, void *ctx);
bool file_each_word(const char *path, file_each_fn *fn, void *ctx);

/* One line to standard error. It is dropped if the reader is behind. */
void file_log(const char *line);

#endif
