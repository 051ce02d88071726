package io.millrace.quorum.file;

import io.millrace.host.Disk;
import io.millrace.host.ShortageException;
import io.millrace.metadata.log.Quorum.Voter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The address at which other voters have called this node, and the settings that it had then.
///
/// A node that has become the only voter cannot find out which of its addresses others reach: it
/// may bind a private one, and be known by a public one. While its settings are the same, it has
/// not moved.
public final class ProvenAddress {
  private static final Logger LOG = LoggerFactory.getLogger(ProvenAddress.class);

  /// Three lines of text: the proven address, the listener, and the configured voters.
  private static final String FILE = "proven-address";

  private final Disk disk;
  private final Path directory;
  private final String listener;
  private final String configured;
  private volatile String proof;

  /// The content of the file. Used by one task.
  private String written;

  public ProvenAddress(Disk disk, Path directory, Voter listening, List<Voter> configured)
      throws IOException {
    this.disk = disk;
    this.directory = directory;
    this.listener = text(listening);
    this.configured =
        configured.stream().map(ProvenAddress::text).sorted().collect(Collectors.joining(","));
    this.written = read(disk, directory.resolve(FILE));
    this.proof = written;
  }

  private static String read(Disk disk, Path file) throws IOException {
    if (!disk.exists(file)) {
      return "";
    }
    ByteBuffer content;
    try {
      content = CheckedFile.read(disk, file);
    } catch (ShortageException e) {
      throw e;
    } catch (IOException e) {
      LOG.warn("Cannot read {}: {}", file, e.getMessage());
      content = null;
    }
    if (content == null) {
      LOG.warn(
          "{} is damaged. If this node is the only voter, its settings give its address", file);
      return "";
    }
    return StandardCharsets.UTF_8.decode(content).toString();
  }

  /// Whether the address was proven with today's settings. The voters may have been replaced by
  /// bootstrap servers since, which says nothing about this node.
  public boolean holdsFor(Voter stored) {
    return configured.isEmpty() ? proof.startsWith(proofOf(stored)) : proof.equals(proofOf(stored));
  }

  /// Notes that other voters call this node at `stored`. Called regularly while they do.
  public void note(Voter stored) {
    String next = proofOf(stored);
    boolean isNew = !next.equals(proof);
    proof = next;
    try {
      if (!next.equals(written)) {
        CheckedFile.write(disk, directory, FILE, StandardCharsets.UTF_8.encode(next));
        written = next;
      }
    } catch (IOException e) {
      if (isNew) {
        LOG.warn("Cannot write {}, and will try again: {}", directory.resolve(FILE), e.toString());
      }
    }
  }

  public void noteIfFirst(Voter stored) {
    if (proof.isEmpty()) {
      note(stored);
    }
  }

  private String proofOf(Voter stored) {
    return String.join("\n", text(stored), listener, configured);
  }

  private static String text(Voter voter) {
    return voter.nodeId() + "@" + voter.host() + ":" + voter.port();
  }
}
